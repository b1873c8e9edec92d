import ClusterModel
import Cryptography
import LoadBalancerModel
import Primitives

/// A program that Haven replaces.
///
/// The raw value is the usual name of its systemd service.
enum FormerProgram: String, Codable, CaseIterable {
    case pacemaker, corosync, keepalived, haproxy

    var processName: String { self == .pacemaker ? "pacemakerd" : rawValue }
}

/// The systemd service of such a program on one node.
struct FormerService: Codable, Hashable {
    var program: FormerProgram
    var unit: String
    var wasRunning: Bool
    var wasEnabled: Bool
    /// The units that ran and depend on it; nil in the journal of an earlier release.
    var dependents: [String]?

    /// Corosync's own clients that ran; they are retired with it.
    var helpers: [FormerService] {
        (dependents ?? []).filter(UnitSurvey.corosyncHelpers.contains).map {
            FormerService(program: .corosync, unit: $0, wasRunning: true, wasEnabled: false)
        }
    }
}

/// A port on which HAProxy and Haven both listen during the handover.
struct SharedPort: Codable, Hashable {
    var endpoint: Endpoint
    var interface: String?

    static func all(of listeners: [Listener]) -> [SharedPort] {
        listeners.flatMap { listener in
            listener.binds.map { SharedPort(endpoint: $0, interface: listener.settings(at: .network($0))?.interface) }
        }
    }
}

/// What runs on one node, with every file that an import of it reads.
struct NodeSurvey: Codable {
    var isHavenNode: Bool = false
    var addresses: Set<IPAddress> = []
    var services: [FormerService] = []
    /// By unit.
    var units: [String: UnitSurvey] = [:]
    var renewals: [CertbotRenewal] = []
    /// The canonical name of the host; nil if it has no domain.
    var fullName: String?
    /// Why this node cannot be taken over.
    var faults: [String] = []
    /// Pacemaker's live configuration, as paths in `files`.
    var pacemakerInputs: [String] = []
    /// The `-f` arguments of the running HAProxy.
    var haproxyInputs: [String] = []
    /// Where relative paths begin.
    var haproxyDirectory: String = "/"
    var haproxyEnvironment: [String: String] = [:]
    /// Nil if no socket of HAProxy gives it.
    var haproxyState: HAProxyState?
    /// Where HAProxy listens.
    var haproxyPorts: Set<Endpoint> = []

    var keepalivedInput: String?
    var keepalivedID: String?
    /// Empty without keepalived.
    var ownAddresses: [OwnAddress] = []
    var files: [String: [UInt8]] = [:]
    var directories: [String: [String]] = [:]

    func runs(_ program: FormerProgram) -> Bool { services.contains { $0.program == program && $0.wasRunning } }

    /// The digests of all files by `NODE:PATH`; of the CIB only resources and constraints count.
    static func digests(of surveys: [NodeName: NodeSurvey]) throws -> [String: [UInt8]] {
        var result: [String: [UInt8]] = [:]
        for (node, survey) in surveys {
            for (path, bytes) in survey.files {
                var part: ArraySlice<UInt8> = bytes[...]
                if path == "cib", let start: Range<Int> = bytes.firstRange(of: "<resources".utf8) {
                    let ends: [Int] = ["</constraints>", "<constraints/>"].compactMap {
                        bytes[start.upperBound...].firstRange(of: $0.utf8)?.lowerBound
                    }
                    part = bytes[start.upperBound..<(ends.first ?? bytes.endIndex)]
                }
                result["\(node):\(path)"] = try SHA256.digest(part)
            }
        }
        return result
    }
}
