import Balancing
import CLinux
import Synchronization

/// Accepts connections within each listener's `maxconn` and `rate-limit-sessions`, which hold across all loops.
struct Acceptor {
    /// What all loops count together for one listener.
    struct Load: ~Copyable {
        let connections: Atomic<Int32> = Atomic(0)
        /// A `SessionRate`.
        let rate: Atomic<UInt64> = Atomic(0)
    }

    enum Outcome {
        /// A new connection, which counts until `release`.
        case accepted(Int32)
        /// The backlog is empty.
        case drained
        /// The limit is reached, or the process is short of descriptors or memory.
        case exhausted
        /// This connection is gone, but others may be waiting.
        case skipped
    }

    /// By listener number.
    private let loads: UnsafeMutablePointer<Load>
    private let counters: Counters

    init(loads: UnsafeMutablePointer<Load>, counters: Counters) {
        self.loads = loads
        self.counters = counters
    }

    /// Takes the next connection from a listening socket's backlog.
    @inline(__always)
    func accept(from listening: SlotPointer, limit: Int32, address: inout sockaddr_storage) -> Outcome {
        let number: Int32 = listening.pointee.listener
        guard loads[Int(number)].connections.add(1, ordering: .relaxed).newValue <= limit else {
            release(number)
            return .exhausted
        }
        let outcome: Outcome = Self.take(from: listening, &address)
        if case .accepted = outcome { return outcome }
        release(number)
        return outcome
    }

    /// The connections that a listener has accepted in the last second, as far as `countSession` was called.
    func sessionRate(of listener: Int32, now: Int64) -> Int {
        SessionRate(word: loads[Int(listener)].rate.load(ordering: .relaxed), now: now).value
    }

    func countSession(of listener: Int32, now: Int64) {
        var (isCounted, word): (Bool, UInt64) = (false, loads[Int(listener)].rate.load(ordering: .relaxed))
        while !isCounted {
            (isCounted, word) = loads[Int(listener)].rate.compareExchange(
                expected: word,
                desired: SessionRate(word: word, now: now).addingOne,
                ordering: .relaxed
            )
        }
    }

    /// Resets the next connection, because the node has no lease for the socket's virtual IP.
    func reject(from listening: SlotPointer) -> Outcome {
        var address: sockaddr_storage = sockaddr_storage()
        let outcome: Outcome = Self.take(from: listening, &address)
        guard case .accepted(let fd) = outcome else { return outcome }
        counters.add(.resetWithoutLease, listener: listening.pointee.listener)
        _ = haven_close_with_reset(fd)
        return .skipped
    }

    /// A connection of this listener has ended.
    @inline(__always)
    func release(_ listener: Int32) { loads[Int(listener)].connections.subtract(1, ordering: .relaxed) }

    @inline(__always)
    private static func take(from listening: SlotPointer, _ address: inout sockaddr_storage) -> Outcome {
        var length: socklen_t = socklen_t(MemoryLayout<sockaddr_storage>.size)
        let result: Int = haven_accept(listening.pointee.fd, &address, &length)
        if result >= 0 { return .accepted(Int32(result)) }
        switch Int32(-result) {
        case EAGAIN: return .drained
        case EMFILE, ENFILE, ENOBUFS, ENOMEM: return .exhausted
        // accept(2) also reports network errors of the new connection.
        default: return .skipped
        }
    }
}
