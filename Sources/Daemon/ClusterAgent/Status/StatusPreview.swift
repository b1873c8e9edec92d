import AdminAPI
import NodeCore
import RequestCore
import Supervision

/// Builds the status of a restarted node that has no leader from its stored log, off the core thread.
///
/// The applied state of such a node is its last snapshot, which may lack every resource. The preview may include
/// uncommitted entries, so it must never be the base of a configuration change.
final class StatusPreview {
    /// The most queries that wait for the thread.
    private static let capacity: Int = 16

    /// Started on first use, because most agents never need it.
    private lazy var worker: JobWorker? = try? JobWorker(name: "status", limit: Self.capacity)

    /// Replies with what `render` makes of the best state that this node has.
    func answer(
        from builder: StatusBuilder,
        reply: @escaping AdminReply,
        render: @escaping @Sendable (StatusBuilder) -> AdminResponse
    ) {
        guard builder.core.awaitsLogReplay else { return reply(render(builder)) }
        answer(from: builder.core, reply: reply) { core in
            var preview: StatusBuilder = builder
            preview.core = core
            return render(preview)
        }
    }

    /// The same for a response that is too expensive for the core thread in any case.
    func answer(
        from core: NodeCore,
        reply: @escaping AdminReply,
        render: @escaping @Sendable (NodeCore) -> AdminResponse
    ) {
        if worker?.offer({ reply(render(core.previewingStoredLog())) }) != true { reply(.failed(.busy)) }
    }
}
