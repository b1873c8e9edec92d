import ConfigurationSchema
import ImportReport

/// The `haven lb sync` that HAProxy's unit runs after a takeover.
struct SyncScript: Codable {
    /// While this exists, a start only activates the unit.
    static let activationMark: String = "/run/haven-takeover.activate"
    /// Where the release of protocol level 6 kept a copy of this value.
    static let formerRecordPath: String = TakeoverContext.directory + "/haproxy.json"
    /// Every release has written the same after this line.
    private static let heading: String = "# The variables that HAProxy had, unless the unit sets them."
    private static let startedMark: String = "/run/haven-takeover.started"
    /// What systemd and HAProxy's master set for one run of the service.
    private static let transientPrefixes: [String] = [
        "INVOCATION_ID", "JOURNAL_STREAM", "NOTIFY_SOCKET", "SYSTEMD_", "WATCHDOG_", "HAPROXY_PROCESSES", "LD_",
    ]

    let directory: String
    let paths: [String]
    /// It may hold secrets.
    let environment: [String: String]
    let options: [String]

    init(_ survey: NodeSurvey, losses: [ImportFinding]) {
        (directory, paths, environment) = (survey.haproxyDirectory, survey.haproxyInputs, survey.haproxyEnvironment)
        options = Self.options(accepting: losses)
    }

    /// Reads the script of any release; nil if it was edited beyond recognition.
    init?(text: String) {
        guard let start: String.Index = text.firstRange(of: Self.heading)?.upperBound,
            var words: ArraySlice<String> = try? CommandWords.split(String(text[start...]))[...]
        else { return nil }
        var variables: [String: String] = [:]
        while words.first == "[", let assignment: String = words.dropFirst(5).first {
            variables[String(assignment.prefix { $0 != "=" })] = String(assignment.drop { $0 != "=" }.dropFirst())
            words = words.dropFirst(6)
        }
        let rest: [String] = Array(words)
        guard rest.count > 8, rest[0] == "cd", rest[4] == "exec", rest[6...7] == ["lb", "sync"] else { return nil }
        (directory, environment) = (rest[1], variables)
        options = rest[8...].filter { $0.hasPrefix("--accept-loss") }
        paths = rest[8...].filter { !$0.hasPrefix("--") }
    }

    /// The options with which a sync accepts the losses that the takeover has accepted.
    static func options(accepting losses: [ImportFinding]) -> [String] {
        Set(losses.map(\.lossName)).sorted().map { "--accept-loss=\($0)" }
    }

    /// A shell script whose argument is `start`, `reload` or `stop`.
    func text(program: String) -> String {
        let variables: [String] = environment.filter { Self.isKept($0.key) }.sorted { $0.key < $1.key }.map {
            "[ \"${\($0)+set}\" ] || export \($0)=\(Self.quoted($1))"
        }
        let command: [String] = (["--if-changed"] + options + paths).map(Self.quoted)
        return """
            # HAProxy's unit runs this instead of HAProxy; haven takeover --undo removes it.
            [ "$1" != start ] || [ ! -e \(Self.activationMark) ] || exit 0
            if [ "$1" != reload ] && [ -e \(KeepalivedRecord.path) ] && [ "$(systemctl is-system-running)" != stopping ]; then
              systemctl restart --no-block \(KeepalivedStandIn.followerUnit)
            fi
            if [ "$1" = stop ]; then
              echo "Haven's load balancer keeps serving; haven node standby takes this node out of service"
              exit 0
            elif [ "$1" = start ]; then
              # At boot, the cluster's configuration may be newer than the files, and there may be no quorum.
              if mkdir \(Self.startedMark) 2>/dev/null; then
                case $(systemctl is-system-running) in initializing | starting) exit 0 ;; esac
              fi
            fi
            \(Self.heading)
            \(variables.joined(separator: "\n"))
            cd \(Self.quoted(directory)) || exit
            exec \(Self.quoted(program)) lb sync \(command.joined(separator: " "))

            """
    }

    private static func isKept(_ name: String) -> Bool {
        name.first?.isNumber == false && name.allSatisfy { $0.isASCII && ($0.isLetter || $0.isNumber || $0 == "_") }
            && !transientPrefixes.contains(where: name.hasPrefix)
    }

    private static func quoted(_ word: String) -> String {
        "'" + word.unicodeScalars.map { $0 == "'" ? #"'\''"# : String($0) }.joined() + "'"
    }
}
