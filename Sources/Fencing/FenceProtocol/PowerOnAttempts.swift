import Primitives

/// Powers a fenced node on with each device of a level, and repeats those that fail while time is left.
///
/// Some BMCs refuse "on" for up to a minute after a power-off.
struct PowerOnAttempts: Sendable {
    /// What to do; a device is its index in the level.
    enum Next {
        case run(device: Int, deadline: Instant)
        /// Wait until `pauseEnd`.
        case pause
        case end(failure: String?)
    }

    private static let interval: Duration = .seconds(5)

    private let devices: [String]
    private let limit: Duration
    private let end: Instant
    /// The devices of this round that have not answered.
    private var pending: [Int]
    private var retries: [Int] = []
    /// Each device's first failure, because a later attempt may only have run out of time.
    private var failures: [Int: String] = [:]
    private(set) var pauseEnd: Instant?

    init(devices: [String], limit: Duration, now: Instant) {
        (self.devices, self.limit, end) = (devices, limit, now + limit)
        pending = Array(devices.indices)
    }

    /// Takes the answer of the device that ran last.
    mutating func record(_ answer: FenceAnswer) {
        let device: Int = pending.removeFirst()
        failures[device] = answer.failure.map { failures[device] ?? $0 }
        if case .failed = answer { retries.append(device) }
    }

    mutating func next(now: Instant) -> Next {
        if pauseEnd.take() != nil { swap(&pending, &retries) }
        if let device: Int = pending.first {
            // A silent device must not use up the first attempt of the next one.
            let deadline: Instant = failures[device] == nil ? now + limit : max(end, now + FenceSequence.leastShare)
            return .run(device: device, deadline: deadline)
        }
        let left: Duration = end - now - FenceSequence.leastShare
        if !retries.isEmpty, left > .zero {
            pauseEnd = now + min(Self.interval, left)
            return .pause
        }
        let reasons: [String] = failures.sorted { $0.key < $1.key }.map { "\(devices[$0.key]): \($0.value)" }
        return .end(failure: reasons.isEmpty ? nil : reasons.joined(separator: "; "))
    }
}
