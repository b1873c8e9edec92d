internal import Glibc

/// How busy the computer was during one step.
struct MachineLoad: Hashable, Sendable, Encodable {
    /// From this share of CPU time on, processes wait for a CPU and timings say little about Haven.
    private static let busyPercent: Int = 90

    /// Of all CPUs, including the time that a hypervisor withheld.
    var cpuPercent: Int
    /// Over the last minute.
    var loadAverage: Double
    var cpus: Int

    private enum CodingKeys: String, CodingKey {
        case cpus
        case cpuPercent = "cpu_percent"
        case loadAverage = "load_average"
    }

    var isBusy: Bool { cpuPercent >= Self.busyPercent }

    var text: String { "\(cpus) CPUs \(cpuPercent)% busy, load average \(loadAverage)" }
}

extension MachineLoad {
    /// Measures the load from an earlier reading until now.
    init(since earlier: ProcessorLoad) {
        var average: Double = 0
        getloadavg(&average, 1)
        self.init(
            cpuPercent: Int((ProcessorLoad().busyShare(since: earlier) * 100).rounded()),
            loadAverage: (average * 10).rounded() / 10,
            cpus: sysconf(Int32(_SC_NPROCESSORS_ONLN))
        )
    }
}
