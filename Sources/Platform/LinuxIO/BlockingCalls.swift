internal import CLinux
internal import Primitives
import Synchronization

/// Puts a timeout on calls that can hang in a file system or a name service, by running each on its own thread.
public final class BlockingCalls<Key: Hashable & Sendable, Value: Sendable>: Sendable {
    private final class Call: Sendable {
        let result: Mutex<Result<Value, SystemError>?> = Mutex(nil)
        let ended: WakeUp
        let collected: WakeUp

        init() throws(SystemError) {
            ended = try WakeUp()
            collected = try WakeUp()
        }
    }

    private static var mostCalls: Int { 64 }
    /// How long a late result waits for a retry, so that a call that is always slow still succeeds.
    private static var retention: Duration { .seconds(15) }

    private let calls: Mutex<[Key: Call]> = Mutex([:])
    private let timeout: Duration

    /// Sets how long `run` waits for a new call.
    public init(timeout: Duration) { self.timeout = timeout }

    /// Runs `body`, or collects the result of an earlier call with this key without waiting again.
    ///
    /// - Throws: The error of `body`, or `ETIMEDOUT` for `subject` while it has not returned.
    public func run(
        _ key: Key,
        subject: String,
        _ body: @escaping @Sendable () throws(SystemError) -> Value
    ) throws(SystemError) -> Value {
        let (earlier, count): (Call?, Int) = calls.withLock { ($0[key], $0.count) }
        let late: SystemError = SystemError(call: "access", subject: subject, code: ETIMEDOUT)
        guard earlier != nil || count < Self.mostCalls else { throw late }
        let call: Call = if let earlier { earlier } else { try begin(key, body) }
        guard let result: Result<Value, SystemError> = call.result.withLock({ $0.take() }) else { throw late }
        forget(call, key)
        call.collected.ring()
        return try result.get()
    }

    private func begin(
        _ key: Key,
        _ body: @escaping @Sendable () throws(SystemError) -> Value
    ) throws(SystemError) -> Call {
        let call: Call = try Call()
        try DetachedThread.start(name: "blocking-call") { [self] in
            do {
                let result: Result<Value, SystemError> = Result(catching: body)
                call.result.withLock { $0 = result }
            }
            call.ended.ring()
            _ = haven_wait_readable(call.collected.descriptor.number, Int32(Self.retention.milliseconds))
            forget(call, key)
        }
        calls.withLock { $0[key] = call }
        _ = haven_wait_readable(call.ended.descriptor.number, Int32(clamping: timeout.milliseconds))
        return call
    }

    private func forget(_ call: Call, _ key: Key) { calls.withLock { if $0[key] === call { $0[key] = nil } } }
}
