import LinuxIO
import Synchronization

/// An event for the core thread.
protocol InboxEvent: Sendable {
    /// Whether nothing waits for this event, or its sender handles a refusal.
    var isDroppable: Bool { get }
}

/// The queue into the core thread's loop; any thread may add events, and thereby wakes the loop.
///
/// The capacity bounds droppable events. Completions are always taken: the limits on work in progress bound them.
final class Inbox<Element: InboxEvent>: Sendable {
    private struct Queue {
        var incoming: [Element] = []
        /// Older than `incoming`, the oldest last.
        var outgoing: [Element] = []
        var dropped: UInt64 = 0
    }

    /// For registering with the loop's poller.
    let wakeUp: WakeUp
    private let queue = Mutex(Queue())
    private let capacity: Int

    init(capacity: Int) throws(SystemError) {
        self.capacity = capacity
        wakeUp = try WakeUp()
    }

    /// How many events were dropped.
    var dropped: UInt64 { queue.withLock { $0.dropped } }

    /// Adds an event; false if it is droppable and the inbox is full.
    @discardableResult
    func put(_ element: Element) -> Bool {
        let taken = queue.withLock { queue in
            if element.isDroppable, queue.incoming.count + queue.outgoing.count >= capacity {
                queue.dropped += 1
                return false
            }
            queue.incoming.append(element)
            return true
        }
        wakeUp.ring()
        return taken
    }

    /// Handles events, oldest first, until `handle` returns false; the loop is then woken again for the rest.
    func drain(while handle: (Element) -> Bool) {
        wakeUp.clear()
        while let element: Element = next() {
            guard handle(element) else { return wakeUp.ring() }
        }
    }

    private func next() -> Element? {
        queue.withLock { queue in
            if queue.outgoing.isEmpty { queue.outgoing = exchange(&queue.incoming, with: []).reversed() }
            return queue.outgoing.popLast()
        }
    }
}
