import ImportReport

/// The `haven lb sync` that HAProxy's unit runs after a takeover.
struct SyncScript: Codable {
    /// While this exists, a start only activates the unit.
    static let activationMark: String = "/run/haven-takeover.activate"
    /// Where a node stores this value, with which an undo reads the files.
    static let recordPath: String = TakeoverContext.directory + "/haproxy.json"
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
            # The variables that HAProxy had, unless the unit sets them.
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
