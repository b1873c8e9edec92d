/// The commands by which a `vrrp_script` releases its node's addresses: it stops keepalived.
public enum KeepalivedStop {
    /// Matches one simple shell command, as a POSIX extended regular expression.
    public static let pattern: String =
        "^(exec +)?(sudo +)?([^ =]*/)?((service +)?keepalived +stop|((systemctl|docker|podman) (.* )?(stop|kill) [^>]*"
        + "|(killall|pkill|kill) +(-(9|15|f|x|q|(SIG)?(TERM|KILL)) +)*([^ >-][^>]*)?)keepalived([^/]|$))"

    private static let shells: Set<Substring> = ["sh", "bash", "dash"]

    /// Runs a shell script in a bash that ends with SIGUSR1 instead of running such a command.
    public static func intercepting(_ command: [String]) -> [String] {
        // Unlike a wrapper in PATH, the trap also sees absolute paths and `kill $(pidof keepalived)`.
        let trap: String =
            "haven_stop='\(pattern)'; set -T; trap 'if [[ $BASH_COMMAND == *keepalived* && "
            + "$BASH_COMMAND =~ $haven_stop ]]; then kill -USR1 $$; exit; fi' DEBUG\n"
        let script: [String] = isShell(command.first ?? "") ? Array(command.dropFirst()) : command
        if script.first == "-c", script.count > 1 { return ["bash", "-c", trap + script[1]] + script.dropFirst(2) }
        return ["bash", "-c", trap + "[[ -r $0 ]] || exit 127\n. \"$0\""] + script
    }

    /// Whether a program is a shell whose scripts bash can run.
    public static func isShell(_ path: some StringProtocol) -> Bool {
        String(path).split(separator: "/").last.map(shells.contains) == true
    }
}
