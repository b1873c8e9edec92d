import ClusterModel
import Primitives

/// One step of a takeover or its undo.
///
/// Each can be repeated after an interruption.
enum TakeoverStep: String, Codable {
    case setUp, releasePacemaker, configure, releaseKeepalived, adopt, handOverPorts, retire
    case restoreUnits
    case returnPorts, releaseHaven, startPacemaker, stopHaven, resumePacemaker, startKeepalived, enable
    case startDependents, removeHaven

    var title: String {
        switch self {
        case .setUp: "Set up an empty Haven cluster"
        case .releasePacemaker: "Put Pacemaker in maintenance mode"
        case .configure: "Load the configuration into Haven, in maintenance mode"
        case .releaseKeepalived: "Stop keepalived and leave its addresses in place"
        case .adopt: "Adopt the running resources and end Haven's maintenance mode"
        case .handOverPorts: "Move HAProxy's state and ports to Haven; HAProxy finishes its connections"
        case .retire: "Stop the former cluster manager and keep the former programs from starting"
        case .restoreUnits: "Restore the systemd units of the former programs"
        case .returnPorts: "Start HAProxy and move Haven's server states and ports to it"
        case .releaseHaven: "Put Haven in maintenance mode"
        case .startPacemaker: "Start Pacemaker in maintenance mode and let it find the running resources"
        case .stopHaven: "Stop Haven and leave the resources running"
        case .resumePacemaker: "End Pacemaker's maintenance mode"
        case .startKeepalived: "Start keepalived, first on the nodes that hold an address"
        case .enable: "Enable the former programs at boot"
        case .startDependents: "Start the units that depend on the former programs"
        case .removeHaven: "Remove the Haven cluster"
        }
    }

    /// The steps of an undo in order, each with the steps that make it necessary.
    fileprivate static let reversals: [(step: TakeoverStep, after: Set<TakeoverStep>)] = [
        (.restoreUnits, [.configure]),
        (.returnPorts, [.configure]), (.releaseHaven, [.adopt]), (.startPacemaker, [.releasePacemaker, .adopt]),
        (.enable, [.configure]), (.stopHaven, [.configure]), (.resumePacemaker, [.releasePacemaker]),
        (.startKeepalived, [.releaseKeepalived]), (.startDependents, [.adopt]),
        (.removeHaven, [.setUp]),
    ]
}

/// The checks that need a running Haven, and whose findings would harm clients or data.
enum LateCheck: String, Codable {
    case probes, proxies, servers
}

/// What a takeover found and how far it has come.
///
/// It holds no fence device or user list password.
struct TakeoverJournal: Codable {
    var name: String
    var nodes: [Node]
    /// The node that runs the command.
    var localNode: NodeName
    /// The former programs of each node, as they were before the takeover.
    var services: [NodeName: [FormerService]]
    var accepted: Set<Obstacle.Kind> = []
    /// The late findings that have stopped the takeover once, so that the operator has seen them.
    var reported: Set<LateCheck> = []
    var begun: Set<TakeoverStep> = []
    var finished: Set<TakeoverStep> = []
    var isUndoing: Bool = false
    /// HAProxy's section name for each listener and pool.
    var sections: [String: String] = [:]
    var ports: [SharedPort] = []
    var statsSockets: [String] = []
    /// The virtual IPs of keepalived.
    var vrrpAddresses: Set<IPAddress> = []
    /// Those of them that a node had when the undo began to start keepalived.
    var heldAddresses: Set<IPAddress>?
    /// Haven's configuration as it was loaded, with masked secrets.
    var loaded: ClusterConfiguration?
    /// The digests of the imported files, by `NODE:PATH`.
    var digests: [String: [UInt8]] = [:]
    /// Whether Haven's server states and stick tables have superseded HAProxy's.
    var hasProxyState: Bool = false

    /// The nodes on which a program was running.
    func nodes(running program: FormerProgram) -> [NodeName] {
        nodes.map(\.name).filter { service(program, on: $0)?.wasRunning == true }
    }

    func service(_ program: FormerProgram, on node: NodeName) -> FormerService? {
        services[node]?.first { $0.program == program }
    }

    /// The services of a node that Haven replaces; a Corosync without Pacemaker serves something else, such as Proxmox VE.
    func replacedServices(on node: NodeName) -> [FormerService] {
        (services[node] ?? []).filter { $0.program != .corosync || has(.pacemaker) || !has(.corosync) }
    }

    func has(_ program: FormerProgram) -> Bool { !nodes(running: program).isEmpty }

    private var hasDependents: Bool {
        let all: [FormerService] = Array(services.values.joined())
        return !Set(all.flatMap { $0.dependents ?? [] }).isSubset(of: all.map(\.unit) + UnitSurvey.corosyncHelpers)
    }

    /// All steps in the current direction, including the finished ones.
    var steps: [TakeoverStep] {
        if isUndoing {
            return TakeoverStep.reversals.filter { begun.isSuperset(of: $0.after) }.map(\.step)
                .filter { $0 != .returnPorts || has(.haproxy) }.filter { $0 != .startDependents || hasDependents }
        }
        let all: [(step: TakeoverStep, needs: FormerProgram?)] = [
            (.setUp, nil), (.releasePacemaker, .pacemaker), (.configure, nil), (.releaseKeepalived, .keepalived),
            (.adopt, nil), (.handOverPorts, .haproxy), (.retire, nil),
        ]
        return all.filter { $0.needs.map(has) ?? true }.map(\.step)
    }

    /// A flag that was given for other findings does not accept these: they stop the takeover once.
    mutating func record(_ obstacles: [Obstacle], of check: LateCheck) {
        if !obstacles.isEmpty, reported.insert(check).inserted { accepted.subtract(obstacles.map(\.kind)) }
    }

    /// The files that have changed since their import.
    func changes(in current: [String: [UInt8]]) -> [Obstacle] {
        current.filter { digests[$0] ?? $1 != $1 }.keys.sorted().map {
            Obstacle(
                .loss,
                at: $0,
                "it changed after the import; make that change in Haven too, or undo and begin again"
            )
        }
    }

    var isComplete: Bool { finished.isSuperset(of: steps) }
}
