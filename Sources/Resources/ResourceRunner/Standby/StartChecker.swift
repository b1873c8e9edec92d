internal import CLinux
public import LinuxIO
public import Primitives
internal import Processes
public import ReplicatedState
public import StandbyChecks
internal import Supervision

/// Observes what the start of a resource needs on this node, without starting or changing anything.
///
/// It has its own thread, because a hung mount or name service must not delay a stop. Every method returns false if
/// too much is waiting, and otherwise calls its completion on that thread.
public final class StartChecker: Sendable {
    /// A standby's check, before the holder has answered.
    public struct Pending: Sendable {
        fileprivate let survey: ResourceSurvey

        /// What to ask of the holder.
        public var request: ObservationRequest { survey.request }

        /// The result if the holder cannot be asked.
        public func verdict(without reason: String) -> StandbyVerdict {
            var result: StandbyVerdict = survey.verdict
            result.add(reason, isCertain: false)
            return result
        }
    }

    /// The node's own check, and one for each standby.
    private static let mostWaiting: Int = 32

    private let settings: RunnerSettings
    private let worker: Worker<@Sendable () -> Void>

    /// Starts the thread.
    public init(settings: RunnerSettings) throws(SystemError) {
        self.settings = settings
        worker = try Worker(name: "start-checks", limit: Self.mostWaiting) { _ in
            // Checks follow every failover, and yield to it. On Linux this affects only the calling thread.
            _ = nice(2)
            return { $0() }
        }
    }

    /// Begins the check of a standby.
    public func begin(_ job: StartJob, completion: @escaping @Sendable (Pending) -> Void) -> Bool {
        worker.post { [settings] in
            completion(Pending(survey: ResourceSurvey(job, settings: settings, validates: true)))
        }
    }

    /// Observes a resource that runs here, for a standby.
    public func observe(
        _ job: StartJob,
        for request: ObservationRequest,
        completion: @escaping @Sendable (StartObservation) -> Void
    ) -> Bool {
        worker.post { [settings] in
            var survey: ResourceSurvey = ResourceSurvey(job, settings: settings, validates: request.validates)
            survey.observeAsHolder(standby: request.address)
            completion(survey.observation)
        }
    }

    /// Ends the check of a standby; `window` is the wall-clock time for which it has waited for the holder.
    public func compare(
        _ pending: Pending,
        with reference: StartObservation,
        of holder: NodeName,
        window: ClosedRange<Int64>,
        completion: @escaping @Sendable (StandbyVerdict, [Finding]) -> Void
    ) -> Bool {
        worker.post {
            var survey: ResourceSurvey = pending.survey
            survey.observeAsStandby(reference)
            var verdict: StandbyVerdict = survey.verdict
            verdict.compare(survey.observation, naming: survey.named, with: reference, of: holder, survey.job)
            completion(verdict, HostDifferences.findings(survey.observation, reference, of: holder, window: window))
        }
    }

    /// Whether a path leads through a link, whose target may be on a disk that is not mounted; it may block.
    public static func isBehindLink(_ path: String) -> Bool {
        FileSurvey.resolve(path, Provisions()) != AbsolutePath.normalized(path)
    }
}
