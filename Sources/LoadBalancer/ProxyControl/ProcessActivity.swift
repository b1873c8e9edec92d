internal import CLinux
internal import FoundationEssentials
internal import LinuxIO

/// Tells a process that hangs from one that wants to run and is not let.
public enum ProcessActivity {
    /// The most threads that are looked at.
    private static let threads = 256

    /// Whether some thread of the process runs or waits for a processor; false for one that is stopped, or waits for
    /// something that does not come.
    public static func isBusy(_ process: Int32) -> Bool {
        let directory = "/proc/\(process)/task"
        guard let names = try? FileManager.default.contentsOfDirectory(atPath: directory) else { return false }
        return names.prefix(threads).contains { name in
            guard let file = try? Descriptor.open("\(directory)/\(name)/stat", O_RDONLY),
                let bytes = try? file.read(upTo: 512)
            else { return false }
            // The name in the second field may hold anything; the state follows the last parenthesis (proc(5)).
            let rest = String(decoding: bytes, as: UTF8.self).split(separator: ")").last
            return rest?.split(separator: " ").first == "R"
        }
    }

    /// The CPU time that all threads of the process have used; zero if it has ended.
    public static func cpuTime(_ process: Int32) -> Duration {
        var (clock, time): (clockid_t, timespec) = (0, timespec())
        guard clock_getcpuclockid(process, &clock) == 0, clock_gettime(clock, &time) == 0 else { return .zero }
        return .seconds(time.tv_sec) + .nanoseconds(time.tv_nsec)
    }
}

extension StarvationWatch {
    /// Starts with a sample of `process`, whose deadline has just passed.
    public init(allowance: Duration, sampling process: Int32) {
        let isBusy: Bool = ProcessActivity.isBusy(process)
        self.init(allowance: allowance, isBusy: isBusy, cpuTime: ProcessActivity.cpuTime(process))
    }

    /// Samples `process` after a further `wait` without an answer.
    public mutating func sample(_ process: Int32, after wait: Duration) -> Verdict {
        observe(isBusy: ProcessActivity.isBusy(process), cpuTime: ProcessActivity.cpuTime(process), after: wait)
    }
}
