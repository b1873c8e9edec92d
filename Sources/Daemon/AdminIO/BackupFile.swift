import Bytes
public import ClusterModel
import Cryptography
import FoundationEssentials
public import Primitives
public import ReplicatedState

/// The file of `haven config backup`: a header line, one line of JSON and the SHA-256 of both.
///
/// The JSON has the configuration as nodes store it, so nothing is lost and every later version reads it.
public struct BackupFile: Codable, Sendable {
    /// Why a backup cannot be read or written.
    public struct Failure: Error {
        /// For an operator.
        public let message: String
    }

    private static let magic: String = "haven-backup "
    private static let format: Int = 1
    private static let checksumPrefix: String = "sha256 "

    /// The configuration with its secrets.
    public let configuration: ClusterConfiguration
    /// The stored certificates with their keys; nil for none.
    public let certificates: [StoredCertificate]?
    /// The version of the configuration.
    public let version: ConfigurationVersion
    /// When the backup was made, in milliseconds since 1970.
    public let time: Int64
    /// `refuse-unsafe-stop` as it applied, whose default depends on the cluster's past; nil from an older release.
    public let refusesUnsafeStop: Bool?
    /// The protocol level that the content needs.
    private let protocolLevel: UInt8

    /// Whether it may be from the release of protocol level 5, which always refused an unsafe stop.
    public var mayBeOfLevel5: Bool { refusesUnsafeStop == nil && protocolLevel == 5 }

    /// What is read first, because a newer configuration may not decode, or decode without its newer settings.
    private struct Requirement: Decodable {
        let protocolLevel: UInt8
    }

    /// Creates a backup.
    public init(
        _ configuration: ClusterConfiguration,
        certificates: [StoredCertificate] = [],
        version: ConfigurationVersion,
        time: Int64,
        refusesUnsafeStop: Bool? = nil
    ) {
        self.refusesUnsafeStop = refusesUnsafeStop
        self.configuration = configuration
        self.version = version
        self.time = time
        self.certificates = certificates.isEmpty ? nil : certificates
        protocolLevel = max(configuration.level, certificates.isEmpty ? 0 : StoredCertificate.protocolLevel)
    }

    /// Checks and reads a file.
    ///
    /// Errors never quote it, because it holds secrets.
    public init(decoding text: String, name: String) throws(Failure) {
        func refusal(_ reason: String) -> Failure { Failure(message: "\(name): \(reason)") }
        // Tolerates what a transfer in text mode, or copying and pasting, does to line ends.
        let lines: [String] = text.utf8.split { $0 == 0x0A || $0 == 0x0D }.compactMap { line in
            line.lastIndex { $0 > 0x20 }.map { String(decoding: line[...$0], as: UTF8.self) }
        }
        guard let header: String = lines.first else { throw refusal("the file is empty") }
        guard Self.isBackup(header) else {
            throw refusal("not a file from haven config backup; for a cluster file, use haven apply -f")
        }
        let newer: Failure = refusal("the backup needs a newer version of Haven; install the one that made it")
        if let format: Int = Int(header.dropFirst(Self.magic.count)), format > Self.format { throw newer }
        guard lines.count >= 3 else { throw refusal("the backup is truncated: its checksum is missing") }
        guard lines.count == 3, lines[2] == (try Self.checksumLine(header, lines[1])) else {
            throw refusal(
                "the backup is damaged or was edited: its checksum does not match; restore an intact copy, then make "
                    + "your changes"
            )
        }
        let body: Data = Data(lines[1].utf8)
        guard let needs: Requirement = try? JSONDecoder().decode(Requirement.self, from: body),
            needs.protocolLevel <= ProtocolLevel.newest,
            let file: BackupFile = try? JSONDecoder().decode(BackupFile.self, from: body)
        else { throw newer }
        self = file
    }

    /// Whether a text begins like a backup.
    public static func isBackup(_ text: String) -> Bool { text.utf8.starts(with: magic.utf8) }

    /// The content, without the last line end.
    public func encoded() throws(Failure) -> String {
        let encoder: JSONEncoder = JSONEncoder()
        encoder.outputFormatting = [.sortedKeys, .withoutEscapingSlashes]
        encoder.userInfo[Secret.reveal] = true
        guard let data: Data = try? encoder.encode(self) else {
            throw Failure(message: "cannot encode the configuration")
        }
        let (header, body): (String, String) = ("\(Self.magic)\(Self.format)", String(decoding: data, as: UTF8.self))
        return [header, body, try Self.checksumLine(header, body)].joined(separator: "\n")
    }

    private static func checksumLine(_ header: String, _ body: String) throws(Failure) -> String {
        do throws(CryptographyError) {
            return checksumPrefix + Hex.encode(try SHA256.digest("\(header)\n\(body)\n".utf8))
        } catch {
            throw Failure(message: "cannot compute a checksum: \(error)")
        }
    }
}
