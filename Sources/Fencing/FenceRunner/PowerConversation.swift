internal import FenceProtocol
internal import LinuxIO
internal import Primitives
internal import Supervision

/// What carries bytes between a controller and a dialogue.
protocol Wire: AnyObject {
    func send(_ bytes: [UInt8]) throws(SystemError)
    /// Nothing more is reported.
    func close()
}

/// One task for one controller on a loop that carries many: the effects of a dialogue, executed.
final class PowerConversation<Dialogue: PowerDialogue> {
    /// Makes a wire that reports what happens on it, later and not before it is returned.
    typealias Connector = (EventLoop, @escaping (PowerInput) -> Void) throws(SystemError) -> any Wire

    private let connector: Connector
    private let loop: EventLoop
    private let report: (Dialogue.Outcome) -> Void
    private var dialogue: Dialogue
    private var wire: (any Wire)?
    /// How many wires there were.
    private var count = 0
    private var timer: EventLoop.Token?

    /// Begins at that time.
    ///
    /// The loop keeps it alive until the outcome was reported.
    init(
        _ dialogue: Dialogue,
        from start: Instant,
        on loop: EventLoop,
        by connector: @escaping Connector,
        report: @escaping (Dialogue.Outcome) -> Void
    ) {
        self.dialogue = dialogue
        self.connector = connector
        self.loop = loop
        self.report = report
        // Later, so that nothing is reported before this returns.
        timer = loop.schedule(at: start) { self.take(.begin) }
    }

    /// The task has lost its purpose.
    func cancel(_ extent: Cancellation) { take(extent == .abort ? .aborted : .withdrawn) }

    private func take(_ input: PowerInput) {
        var effects: [Dialogue.Effect] = []
        dialogue.receive(input, now: Clock.monotonic(), into: &effects)
        var trouble: SystemError?
        for effect in effects {
            do throws(SystemError) {
                switch effect {
                case .connect:
                    disconnect()
                    try connect()
                case .send(let bytes):
                    if wire == nil { try connect() }
                    try wire?.send(bytes)
                case .ended(let outcome): report(outcome)
                }
            } catch { trouble = error }
        }
        // The next try is a while away, so this ends here.
        if let trouble { return take(.disconnected(trouble.reason)) }
        loop.remove(timer)
        timer = dialogue.nextDeadline.map { deadline in loop.schedule(at: deadline) { self.take(.timePassed) } }
        if timer == nil { disconnect() }
    }

    private func connect() throws(SystemError) {
        count += 1
        let number = count
        wire = try connector(loop) { [weak self] input in
            // One that was given up has nothing more to say.
            if let self, number == count { take(input) }
        }
    }

    private func disconnect() {
        wire?.close()
        wire = nil
    }
}
