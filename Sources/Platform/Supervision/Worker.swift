public import LinuxIO

/// A thread with an event loop of its own that receives messages; for work that must not delay the caller's loop.
///
/// It runs under the normal scheduling policy, whatever its creator's is, and takes no signals.
public final class Worker<Message: Sendable>: Sendable {
    /// Shows whether the thread is blocked.
    public let activity: WorkerActivity
    private let mailbox: Mailbox<Message>

    /// Starts the thread.
    ///
    /// - Parameters:
    ///   - name: Shown by `ps -L`; at most 15 bytes count.
    ///   - limit: How many messages may wait.
    ///   - isVital: See `WorkerActivity.isVital`.
    ///   - prepare: Called once on the new thread; what it returns is called there with every message.
    /// - Throws: when the kernel has no thread or descriptor left.
    public init(
        name: String,
        limit: Int,
        isVital: Bool = false,
        prepare: @escaping @Sendable (EventLoop) -> (Message) -> Void
    ) throws(SystemError) {
        let mailbox = try Mailbox<Message>(limit: limit)
        self.mailbox = mailbox
        let activity: WorkerActivity = WorkerActivity(name: name, isVital: isVital)
        self.activity = activity
        let loop = try EventLoop()
        loop.activity = activity
        let port = Port<Message>()
        _ = try loop.watch(mailbox.wakeUp.descriptor.number, .read) { _ in
            for message in mailbox.takeAll() { port.receive?(message) }
        }
        try DetachedThread.start(name: name) {
            activity.track {
                port.receive = prepare(loop)
                while !loop.isStopped {
                    // A wait that fails for lack of memory is tried again: the loop's children need it.
                    do throws(SystemError) { try loop.run() } catch { continue }
                }
            }
            port.receive = nil
        }
    }

    /// Sends a message; false when too many wait already, in which case it was dropped.
    ///
    /// Only a few large messages may wait, whatever the limit is.
    public func post(_ message: Message, isLarge: Bool = false) -> Bool { mailbox.post(message, isLarge: isLarge) }

    /// Sends a message that must not be dropped; see `Mailbox.deliver`.
    public func deliver(_ message: Message) { mailbox.deliver(message) }
}

/// Where messages go; filled in by the thread that owns the loop.
private final class Port<Message> {
    var receive: ((Message) -> Void)?
}
