internal import LinuxIO

/// Recognizes the calls of a daemon's program that answer a question or check a file, and then exit.
enum OneShotCalls {
    private static let options: [String: Set<Substring>] = [
        "pacemakerd": ["-$", "--version", "-F", "--features", "-S", "--shutdown", "-h", "--help", "--help-all"],
        "keepalived": ["-v", "--version", "-t", "--config-test", "--signum", "-T", "--genhash", "-h", "--help"],
        "haproxy": ["-v", "-vv", "-c"],
    ]
    private static let longestCommandLine: Int = 64 << 10

    /// Whether a process is such a call; false during an exec, when it has no arguments yet.
    static func includes(_ pid: Int32, of program: String) throws(SystemError) -> Bool {
        guard let known: Set<Substring> = options[program] else { return false }
        let commandLine: [UInt8] = try KernelFiles.read("/proc/\(pid)/cmdline", limit: longestCommandLine)
        return ProgramArguments(commandLine: commandLine).words.contains { known.contains($0.prefix { $0 != "=" }) }
    }
}
