import Primitives
import Timeline

/// The JSON of `api/v1/timeline`: the fields of events and failovers that the network may see.
///
/// An event's `reason` is left out. An agent wrote it, and may have quoted parameters that are no longer configured.
struct TimelineDocument: Encodable {
    struct Event: Encodable {
        let id: String
        let time: Int64
        let kind: String
        let severity: String
        let origin: NodeName
        let message: String
        let node: NodeName?
        let resource: ResourceName?
        let listener: String?
        let server: String?
        let user: String?
        let cause: String?
    }

    struct Failover: Encodable {
        let id: String
        let trigger: String
        let cause: String
        let node: NodeName
        let lastHeardAt: Int64?
        let detectedAt: Int64
        let leaderElectedAt: Int64?
        let vipAnsweringAt: Int64?
        let fenceStartedAt: Int64?
        let fenceVerifiedAt: Int64?
        let isFenceConfirmed: Bool?
        let completedAt: Int64?
        let resources: [Recovery]
    }

    struct Recovery: Encodable {
        let resource: ResourceName
        let node: NodeName?
        let startedAt: Int64?
    }

    static let mostEvents: Int = 200
    static let mostFailovers: Int = 20

    let events: [Event]
    let failovers: [Failover]

    init(_ excerpt: TimelineExcerpt, mask: ParameterMask) {
        events = excerpt.events.suffix(Self.mostEvents).map { event in
            Event(
                id: event.id,
                time: event.time,
                kind: event.kind.rawValue,
                severity: event.severity.rawValue,
                origin: event.origin,
                message: mask(event.message),
                node: event.node,
                resource: event.resource,
                listener: event.listener,
                server: event.server,
                user: event.user,
                cause: event.cause
            )
        }
        failovers = excerpt.failovers.suffix(Self.mostFailovers).map { failover in
            Failover(
                id: failover.id,
                trigger: failover.trigger.rawValue,
                cause: mask(failover.cause),
                node: failover.node,
                lastHeardAt: failover.lastHeardAt,
                detectedAt: failover.detectedAt,
                leaderElectedAt: failover.leaderElectedAt,
                vipAnsweringAt: failover.vipAnsweringAt,
                fenceStartedAt: failover.fenceStartedAt,
                fenceVerifiedAt: failover.fenceVerifiedAt,
                isFenceConfirmed: failover.isFenceConfirmed,
                completedAt: failover.completedAt,
                resources: failover.resources.map {
                    Recovery(resource: $0.resource, node: $0.node, startedAt: $0.startedAt)
                }
            )
        }
    }
}
