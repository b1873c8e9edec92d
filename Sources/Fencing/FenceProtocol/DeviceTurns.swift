/// Whose turn it is at each fence device: many controllers take one request at a time (`pcmk_action_limit`).
///
/// Fences come before checks, and otherwise who asked first. A check that runs while a fence waits is interrupted, for it
/// can be repeated.
public struct DeviceTurns: Sendable {
    /// How much a request matters.
    public enum Urgency: Int, Comparable, Sendable {
        /// Somebody only wants to know.
        case check
        /// A node that was off, and known to be, is powered on again: nobody waits for it.
        case powerOn
        /// A node has to go off.
        case fence

        /// Whether the other goes first.
        public static func < (left: Urgency, right: Urgency) -> Bool { left.rawValue < right.rawValue }
    }

    /// What is to be done about a request, by its number.
    public enum Effect: Hashable, Sendable {
        /// It is its turn; `end` tells when it is over.
        case begin(UInt64)
        /// It has to give way, and ends soon.
        case interrupt(UInt64)
    }

    private struct Turn: Sendable {
        let number: UInt64
        let device: String
        let urgency: Urgency
        let limit: Int
        var isRunning = false
        var isInterrupted = false
    }

    /// How many requests may wait or run, of all devices together: a fence and a check of every node by several devices.
    public static let mostRequests = 1024

    /// In the order in which they asked.
    private var turns: [Turn] = []

    /// Nobody has asked yet.
    public init() {}

    /// Takes a request in.
    ///
    /// - Parameters:
    ///   - number: What it is called from now on; no other has it.
    ///   - device: The device's name.
    ///   - limit: How many requests the device takes at a time; at least 1.
    ///   - urgency: How much it matters.
    ///   - effects: What to do, appended in order.
    /// - Returns: Whether there was room for it.
    public mutating func ask(
        _ number: UInt64,
        of device: String,
        limit: Int,
        _ urgency: Urgency,
        into effects: inout [Effect]
    ) -> Bool {
        guard turns.count < Self.mostRequests else { return false }
        turns.append(Turn(number: number, device: device, urgency: urgency, limit: max(1, limit)))
        advance(device, into: &effects)
        return true
    }

    /// A request has ended, or does not want to wait any longer.
    public mutating func end(_ number: UInt64, into effects: inout [Effect]) {
        guard let index = turns.firstIndex(where: { $0.number == number }) else { return }
        advance(turns.remove(at: index).device, into: &effects)
    }

    private mutating func advance(_ device: String, into effects: inout [Effect]) {
        while let next = firstWaiting(for: device) {
            guard turns.count(where: { $0.device == device && $0.isRunning }) < turns[next].limit else { break }
            turns[next].isRunning = true
            effects.append(.begin(turns[next].number))
        }
        // As many checks give way as fences wait.
        let fences = turns.count { $0.device == device && $0.urgency > .check && !$0.isRunning }
        let leaving = turns.count { $0.device == device && $0.isInterrupted }
        let checks = turns.indices.filter { index in
            let turn = turns[index]
            return turn.device == device && turn.urgency == .check && turn.isRunning && !turn.isInterrupted
        }
        for index in checks.prefix(max(0, fences - leaving)) {
            turns[index].isInterrupted = true
            effects.append(.interrupt(turns[index].number))
        }
    }

    private func firstWaiting(for device: String) -> Int? {
        let waiting = turns.indices.filter { turns[$0].device == device && !turns[$0].isRunning }
        let most = waiting.map { turns[$0].urgency }.max()
        return waiting.first { turns[$0].urgency == most }
    }
}
