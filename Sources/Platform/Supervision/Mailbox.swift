public import LinuxIO
import Synchronization

/// Carries messages from any thread to one that waits in a loop; bounded, so that a stuck receiver is noticed by the
/// sender and does not fill memory.
public final class Mailbox<Message: Sendable>: Sendable {
    private struct Queue {
        var incoming: [Message] = []
        /// Older than `incoming`, the oldest last.
        var outgoing: [Message] = []
        var dropped: UInt64 = 0
        /// How many of `incoming` are large.
        var large: Int = 0

        mutating func takeIncoming() -> [Message] {
            large = 0
            return exchange(&incoming, with: [])
        }
    }

    /// How many large messages may wait, such as whole configurations: `limit` of them could take gigabytes.
    private static var mostLarge: Int { 16 }

    /// Register its descriptor for reading; it is readable while messages wait.
    public let wakeUp: WakeUp
    private let limit: Int
    private let queue: Mutex<Queue> = Mutex(Queue())

    /// Makes an empty mailbox that refuses a `post` while `limit` messages wait.
    public init(limit: Int) throws(SystemError) {
        self.limit = limit
        wakeUp = try WakeUp()
    }

    /// How many messages `post` has dropped.
    public var dropped: UInt64 { queue.withLock { $0.dropped } }

    /// Puts a message in; false when the mailbox is full and the message was dropped.
    public func post(_ message: Message, isLarge: Bool = false) -> Bool {
        let taken: Bool = queue.withLock { queue in
            guard queue.incoming.count + queue.outgoing.count < limit, !isLarge || queue.large < Self.mostLarge else {
                queue.dropped += 1
                return false
            }
            queue.incoming.append(message)
            if isLarge { queue.large += 1 }
            return true
        }
        if taken { wakeUp.ring() }
        return taken
    }

    /// Puts a message in even when the mailbox is full; the sender's limit on work in progress must bound these.
    public func deliver(_ message: Message) {
        queue.withLock { $0.incoming.append(message) }
        wakeUp.ring()
    }

    /// Takes all messages out, in the order in which they came.
    public func takeAll() -> [Message] {
        wakeUp.clear()
        return queue.withLock { queue in
            defer { queue.outgoing = [] }
            return Array(queue.outgoing.reversed()) + queue.takeIncoming()
        }
    }

    /// Handles messages, oldest first, until `handle` returns false; the loop is then woken again for the rest.
    public func drain(while handle: (Message) -> Bool) {
        wakeUp.clear()
        while let message: Message = next() {
            guard handle(message) else { return wakeUp.ring() }
        }
    }

    private func next() -> Message? {
        queue.withLock { queue in
            if queue.outgoing.isEmpty { queue.outgoing = queue.takeIncoming().reversed() }
            return queue.outgoing.popLast()
        }
    }
}
