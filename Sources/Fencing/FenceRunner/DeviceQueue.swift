internal import ClusterModel
internal import FenceProtocol
internal import LinuxIO
internal import Primitives
internal import Supervision

/// Asks devices by their agents, each no more often at a time than it allows.
final class DeviceQueue {
    private let agents: FenceAgents
    private let loop: EventLoop
    private var turns = DeviceTurns()
    private var questions: [UInt64: Question] = [:]
    private var count: UInt64 = 0

    /// How long a request may take.
    enum TimeLimit {
        /// A later answer is useless, so the wait for a turn counts.
        case deadline(Instant)
        /// Limits the wait for a turn and the answer separately, so that a busy queue does not fail a good device.
        case timeout(Duration)

        /// When a wait that begins now ends.
        var end: Instant {
            switch self {
            case .deadline(let deadline): deadline
            case .timeout(let timeout): Clock.monotonic() + timeout
            }
        }
    }

    private struct Question {
        let action: FenceAction
        let node: NodeName?
        let device: FenceDevice
        let time: TimeLimit
        let completion: (FenceAnswer) -> Void
        /// Ends the wait for a turn.
        var timer: EventLoop.Token?
        var isRunning = false
        /// Takes its purpose away while it runs.
        var withdrawal: Cancel?
        var gaveWay = false
    }

    init(agents: FenceAgents, loop: EventLoop) {
        self.agents = agents
        self.loop = loop
    }

    /// Asks a device when it is its turn.
    ///
    /// - Parameters:
    ///   - action: What is asked for.
    ///   - node: The node that it is about; nil for the device itself.
    ///   - device: The device.
    ///   - urgency: Who goes first.
    ///   - time: How long it may take.
    ///   - completion: Gets the answer, once, and never before this returns.
    /// - Returns: Takes the action's purpose away: an "off" that was not sent is not sent any more, one that was sent is
    ///   still verified, and a reading ends.
    @discardableResult
    func ask(
        _ action: FenceAction,
        node: NodeName?,
        device: FenceDevice,
        _ urgency: DeviceTurns.Urgency,
        within time: TimeLimit,
        completion: @escaping (FenceAnswer) -> Void
    ) -> Cancel {
        count += 1
        let number = count
        var question = Question(action: action, node: node, device: device, time: time, completion: completion)
        question.timer = loop.schedule(at: time.end) { self.giveUp(number) }
        questions[number] = question
        let limit = device.actionLimit ?? 1
        var effects: [DeviceTurns.Effect] = []
        let hasRoom = turns.ask(
            number,
            of: device.name,
            limit: limit == FenceDevice.unlimitedActions ? .max : limit,
            urgency,
            into: &effects
        )
        if !hasRoom {
            finish(number, .failed("more than \(DeviceTurns.mostRequests) requests are queued for fence devices"))
        }
        carryOut(effects)
        return { self.cancel(number, $0) }
    }

    /// Runs `body` after the caller has returned, like the completion of a request.
    func later(_ body: @escaping () -> Void) { loop.schedule(at: Clock.monotonic()) { body() } }

    private func carryOut(_ effects: [DeviceTurns.Effect]) {
        for effect in effects {
            switch effect {
            case .begin(let number): begin(number)
            case .interrupt(let number):
                questions[number]?.gaveWay = true
                questions[number]?.withdrawal?(.withdraw)
            }
        }
    }

    private func begin(_ number: UInt64) {
        guard let question = questions[number] else { return }
        loop.remove(question.timer)
        questions[number]?.timer = nil
        questions[number]?.isRunning = true
        let withdrawal = agents.ask(
            question.action,
            node: question.node,
            device: question.device,
            deadline: question.time.end
        ) { self.finish(number, $0) }
        questions[number]?.withdrawal = withdrawal
    }

    /// The time was over before its turn.
    private func giveUp(_ number: UInt64) {
        guard let question = questions[number], !question.isRunning else { return }
        let reason = "timed out while other requests kept the device busy (pcmk_action_limit)"
        finish(number, question.action.isReading ? .failure(reason, .gaveWay) : .failed(reason))
    }

    private func cancel(_ number: UInt64, _ extent: Cancellation) {
        guard let question = questions[number] else { return }
        if question.isRunning {
            question.withdrawal?(extent)
        } else {
            finish(number, .failed("\(question.action.rawValue) was not sent"))
        }
    }

    private func finish(_ number: UInt64, _ answer: FenceAnswer) {
        guard let question = questions.removeValue(forKey: number) else { return }
        loop.remove(question.timer)
        var effects: [DeviceTurns.Effect] = []
        turns.end(number, into: &effects)
        carryOut(effects)
        // One that had its answer in spite of that is as good as any.
        let isCut = question.gaveWay && answer.failure != nil
        let last = isCut ? .failure("interrupted because fencing needed the device", .gaveWay) : answer
        later { question.completion(last) }
    }
}
