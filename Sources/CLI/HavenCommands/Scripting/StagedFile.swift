import AdminAPI
import AdminIO
import ClusterConfig
import ClusterModel
import ConfigurationSchema
import FoundationEssentials
import LinuxIO
import Primitives

/// A cluster file from `haven cluster cib`, with the configuration that it started from.
///
/// That base is in trailing comments, so every reader of cluster files skips it. It is base64 of the stored JSON, so
/// that a search and replace in the file does not change it too.
struct StagedFile {
    /// The configuration that the file describes; secrets are masked unless the file gives them.
    let configuration: ClusterConfiguration
    /// The configuration when the file was written or last pushed; nil for any other cluster file.
    let base: ClusterConfiguration?
    /// The text without the base.
    let body: String

    private static let marker: String = "#base "
    private static let heading: String =
        "# haven cluster cib-push finds the changes by comparing with this. Do not edit it."
    private static let lineLength: Int = 112

    static func hasBase(_ text: String) -> Bool { lines(of: text).contains { $0.hasPrefix(marker) } }

    /// Whether the text has a base from which the cluster differs, so that applying it would undo changes.
    static func isOutdated(_ text: String, by current: ClusterConfiguration) -> Bool {
        guard let base: ClusterConfiguration = try? base(in: lines(of: text), path: "") else { return false }
        return !ConfigurationDifference.between(base, current).isEmpty
    }

    private static func lines(of text: String) -> [Substring] {
        text.split(omittingEmptySubsequences: false) { $0 == "\n" || $0 == "\r\n" }
    }

    /// Whether the text has the value of a secret, as it does after a staged command was given one.
    var holdsSecrets: Bool { (try? ClusterDocument(yaml: body, resolve: HostLookup.addresses)) == nil }

    /// The text of a file with this configuration and base.
    static func text(_ configuration: ClusterConfiguration, base: ClusterConfiguration) throws(CommandFailure) -> String
    {
        try text(body: ClusterYAML.export(configuration, .backup), base: base)
    }

    static func text(body: String, base: ClusterConfiguration) throws(CommandFailure) -> String {
        let encoded: [UInt8] = Array(try json(base).base64EncodedString().utf8)
        let lines: [String] = stride(from: 0, to: encoded.count, by: lineLength).map { start in
            marker + String(decoding: encoded[start..<min(start + lineLength, encoded.count)], as: UTF8.self)
        }
        return body + (body.last?.isNewline == true ? "" : "\n") + ([heading] + lines).joined(separator: "\n") + "\n"
    }

    /// The configuration with its secrets masked, as an agent reports it.
    static func masked(_ configuration: ClusterConfiguration) throws(CommandFailure) -> ClusterConfiguration {
        guard let masked = try? JSONDecoder().decode(ClusterConfiguration.self, from: try json(configuration)) else {
            throw CommandFailure(.failed, "cannot encode the configuration as JSON")
        }
        return masked
    }

    /// Secrets encode as a mask.
    private static func json(_ configuration: ClusterConfiguration) throws(CommandFailure) -> Data {
        do {
            return Data(try AdminCodec.line(configuration).utf8)
        } catch {
            throw CommandFailure(.failed, "cannot encode the configuration as JSON: \(error)")
        }
    }

    /// Reads a file.
    ///
    /// What it leaves open, such as nodes and operator state, comes from its base or the cluster.
    init(path: String, _ session: Session) throws(CommandFailure) {
        let text: String = try session.readFile(path)
        if text.first(where: { !$0.isWhitespace }) == "<" {
            let remedy: String =
                "convert it with haven import \(path) -o cluster.yaml, then run haven apply -f cluster.yaml"
            throw CommandFailure(.failed, "\(path): Pacemaker's XML is not a Haven cluster file; \(remedy)")
        }
        let lines: [Substring] = Self.lines(of: text)
        body = lines.filter { !$0.hasPrefix(Self.marker) && $0 != Self.heading }.joined(separator: "\n")
        base = try Self.base(in: lines, path: path)
        configuration = try Self.read(text, path: path, base: base, session)
    }

    private static func base(in lines: [Substring], path: String) throws(CommandFailure) -> ClusterConfiguration? {
        let encoded: String = lines.filter { $0.hasPrefix(marker) }
            .map { String($0.dropFirst(marker.count).filter { !$0.isWhitespace }) }.joined()
        if encoded.isEmpty { return nil }
        guard let data: Data = Data(base64Encoded: encoded),
            let base = try? JSONDecoder().decode(ClusterConfiguration.self, from: data)
        else {
            let remedy: String = "restore them, or delete them and push with diff-against=ORIGINAL"
            throw CommandFailure(.failed, "\(path): the #base lines at its end are damaged; \(remedy)")
        }
        return base
    }

    private static func read(
        _ text: String,
        path: String,
        base: ClusterConfiguration?,
        _ session: Session
    ) throws(CommandFailure) -> ClusterConfiguration {
        let document: ClusterDocument = try diagnosing(path) { () throws(Diagnostics) in
            try ClusterDocument(yaml: text, resolve: HostLookup.addresses, allowsSecretValues: true)
        }
        var written: ClusterConfiguration = try document.resolved { _, parameter, source throws(CommandFailure) in
            try session.readSecret(parameter, source)
        }
        let reference: ClusterConfiguration = if let base { base } else { try session.configuration().0 }
        LocalRuleFiles(session: session).complete(&written, from: reference)
        let completed: ClusterConfiguration = try diagnosing(path) { () throws(Diagnostics) in
            try document.completing(written, with: reference)
        }
        let merged: ClusterConfiguration
        do throws(EditError) {
            merged = try reference.merging(completed)
        } catch {
            throw CommandFailure(.failed, "\(path): \(error)")
        }
        let problems: [ConfigurationProblem] = ChangeValidation(from: reference, to: merged).added
        guard problems.isEmpty else {
            throw CommandFailure(.failed, document.diagnostics(for: problems, of: merged).text(file: path))
        }
        return merged
    }

    private static func diagnosing<Value>(
        _ path: String,
        _ body: () throws(Diagnostics) -> Value
    ) throws(CommandFailure) -> Value {
        do throws(Diagnostics) {
            return try body()
        } catch {
            throw CommandFailure(.failed, error.text(file: path))
        }
    }
}
