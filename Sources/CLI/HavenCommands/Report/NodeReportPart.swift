import AdminAPI
import BuildVersion
import ClusterConfig
import ClusterModel
import FoundationEssentials
import LoadBalancerModel
import Primitives
import Processes
import RuleLanguage

/// One node's directory in a report, without secrets.
///
/// Nodes send it to each other as JSON.
struct NodeReportPart: Codable {
    /// The content of each file, by its name.
    var files: [String: String] = [:]

    /// The most bytes of each file; the end is kept.
    static let fileBytes: Int = 4 << 20
    /// The most bytes of a log that are searched for the lines between access logs.
    private static let searchedBytes: Int = 32 << 20
    private static let programTimeout: Duration = .seconds(10)
    private static let logFile: String = "/var/log/haven/havend.log"

    /// The commands of `haven` whose output goes into each file.
    private static let commands: [String: [String]] = [
        "status.txt": [
            "status", "status --check", "quorum status", "link status", "key status", "stonith history",
            "lb status --local",
        ],
        "status.json": ["status --json"],
        "timeline.txt": ["history"],
        "timeline.json": ["history --json"],
    ]
    private static let systemCommands: [String] = [
        "uname -a", "cat /etc/os-release", "date --iso-8601=ns", "cat /proc/uptime /proc/loadavg",
        "cat /etc/default/havend", "df -h /var/lib/haven /var/log /run", "ip address", "ip route", "ip -6 route",
    ]

    /// Collects from this node.
    ///
    /// What cannot be read leaves its error message in the file.
    init(collectingWith session: Session) {
        var configuration: ClusterConfiguration?
        do {
            configuration = try session.configuration().0
            files["config.yaml"] = configuration.map { ClusterYAML.text(Self.shareable($0)) }
            for (name, lines) in Self.commands {
                files[name] = Self.transcript(of: lines) { Self.output(of: $0, session) }
            }
        } catch {
            files["status.txt"] = error.message + "\n"
        }
        files["system.txt"] =
            "\(BuildVersion.text())\n\n" + Self.transcript(of: Self.systemCommands) { Self.output(of: $0) }
        files["havend.log"] = Self.log()
        files["journal.log"] = Invocation.find("journalctl").map { _ in Self.journal() }
        let redactor: Redactor = Self.redactor(for: configuration)
        files = files.filter { !$0.value.isEmpty }.mapValues { Self.end(of: redactor.redact($0)) }
    }

    /// Short values are found only by the name before them, because they would blank out ordinary words everywhere.
    static func redactor(for configuration: ClusterConfiguration?) -> Redactor {
        let values: [String] = (configuration?.secretValues ?? []).filter { $0.utf8.count >= Redactor.uncommonLength }
        return Redactor(secrets: values, scanner: SecretScanner(isGreedy: true))
    }

    /// Also leaves out rule files, the arguments of scripts and what checks send, which may hold credentials in any form.
    private static func shareable(_ configuration: ClusterConfiguration) -> ClusterConfiguration {
        var result: ClusterConfiguration = configuration.maskingAllSecrets()
        for (index, listener) in configuration.listeners.enumerated() {
            if listener.httpCheck?.body != nil { result.listeners[index].httpCheck?.body = Secret.masked.exposed }
            guard case .script(let steps) = listener.serviceCheck else { continue }
            let masked: [TCPCheckRule] = steps.map { step in
                switch step {
                case .send, .sendBinary: .send(Secret.masked.exposed)
                case .connect, .expect: step
                }
            }
            result.listeners[index].serviceCheck = .script(masked)
        }
        func program(_ command: [String]) -> [String] {
            command.prefix(1) + command.dropFirst().map { _ in Secret.masked.exposed }
        }
        for (index, check) in (result.checks ?? []).enumerated() {
            result.checks?[index].command = check.command.map(program)
        }
        for (index, script) in (result.notifyScripts ?? []).enumerated() {
            for (_, field) in NotifyScript.commandFields {
                result.notifyScripts?[index][keyPath: field] = script[keyPath: field].map(program)
            }
        }
        result.ruleFiles = configuration.ruleFiles?.map { file in
            RuleFile(path: file.path, content: "(\(file.content.utf8.count) bytes left out)")
        }
        return result
    }

    /// The output of one command as it is, or of several with a heading each.
    private static func transcript(of lines: [String], run: ([String]) -> String) -> String {
        lines.map { (lines.count > 1 ? "# \($0)\n" : "") + run(words($0)) }.joined(separator: "\n")
    }

    private static func words(_ line: String) -> [String] { line.split(separator: " ").map(String.init) }

    /// What a command of `haven` prints.
    static func output(of arguments: [String], _ session: Session) -> String {
        var text: String = ""
        var recording: Session = session
        recording.print = { text += $0 + "\n" }
        recording.printError = recording.print
        // On a terminal a status would bypass `print` and go to the screen.
        recording.terminal = nil
        _ = Haven.run(arguments, recording)
        return text
    }

    private static func output(of command: [String], limit: Int = fileBytes) -> String {
        guard let program = Invocation.find(command[0]) else { return "\(command[0]) is not installed\n" }
        var invocation: Invocation = Invocation(program, Array(command.dropFirst()))
        invocation.output = .captureEnd(limit: limit)
        do {
            let result: RunResult = try ChildProcess.run(invocation, timeout: programTimeout)
            // A line that was cut may hold the rest of a secret without its name.
            let whole: Substring = result.output.text.drop { result.output.dropped > 0 && !$0.isNewline }
            return whole + result.errors.text + (result.timedOut ? "timed out\n" : "")
        } catch {
            return "\(error)\n"
        }
    }

    /// The log file with its newest rotated predecessor.
    private static func log() -> String {
        let paths: [String] = ["\(logFile).1", logFile].filter(FileManager.default.fileExists)
        if paths.isEmpty { return "" }
        let command: [String] = ["tail", "--quiet", "--bytes", "\(searchedBytes + 1)"] + paths
        return DaemonLog.lines(inFile: output(of: command, limit: searchedBytes))
    }

    private static func journal() -> String {
        let command: String = "journalctl --unit havend --no-pager --quiet --output short-iso-precise --lines 40000"
        return DaemonLog.lines(
            inJournalOfRoot: output(of: words(command) + ["_UID=0"]),
            stream: output(of: words(command) + ["_TRANSPORT=stdout"], limit: searchedBytes)
        )
    }

    private static func end(of text: String) -> String {
        guard text.utf8.count > fileBytes else { return text }
        let lines: Substring.UTF8View = text.utf8.suffix(fileBytes).drop { $0 != UInt8(ascii: "\n") }
        return "(the beginning is left out)" + String(decoding: lines, as: UTF8.self)
    }
}
