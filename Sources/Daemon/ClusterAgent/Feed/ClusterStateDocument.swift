import AdminAPI
import ClusterModel
import Primitives
import ReplicatedState

/// The JSON of `api/v1/cluster`, without its `resources`.
///
/// The types here are the allow-list of what the network may see, so none of them embeds a view of the admin socket.
struct ClusterStateDocument: Encodable {
    struct Health: Encodable {
        let level: String
        let summary: String
        let problems: [Finding]
        let notes: [String]
    }

    struct Quorum: Encodable {
        let isQuorate: Bool
        let leader: NodeName?
        let term: Term
        let votes: Int
        let needed: Int
        let total: Int
    }

    struct Node: Encodable {
        let name: NodeName
        let state: String
        let isOffline: Bool
        let isUnclean: Bool?
        let isStopped: Bool?
        let isConfirmedOff: Bool?
        let standby: Bool
        let maintenance: Bool
        let isVoter: Bool
        let addresses: [String]
        let lastHeard: Milliseconds?
    }

    struct Link: Encodable {
        let node: NodeName
        let link: Int
        let local: String
        let remote: String
        let state: String
        let isChosen: Bool
        let lossInPerMille: Int
        let lossOutPerMille: Int
        let roundTripMicroseconds: Int64?
    }

    struct Device: Encodable {
        let name: String
        let agent: String
        let targets: [NodeName]
        let state: String
        let failure: String?
    }

    struct Scenario: Encodable {
        let kind: String
        let subject: String
        let title: String
        let continues: Bool
        let note: String?
        let gaps: [Gap]
    }

    struct Gap: Encodable {
        let services: String
        let cause: String
        let reason: String
        let remedy: String?
    }

    let cluster: String
    let node: NodeName
    let generatedAt: Int64
    let maintenance: Bool
    let stonithEnabled: Bool
    let health: Health
    let quorum: Quorum
    let nodes: [Node]
    let links: [Link]
    let fenceDevices: [Device]
    let survival: [Scenario]?

    init(_ report: ClusterReport, mask: ParameterMask) {
        let status: StatusView = report.status
        cluster = status.cluster
        node = report.node
        generatedAt = report.time
        maintenance = status.maintenanceMode == true
        stonithEnabled = status.stonithEnabled
        health = Health(report.health)
        quorum = Quorum(status.quorum)
        let voters: Set<NodeName> = Set(status.quorum.voters.map(\.node))
        nodes = status.nodes.map { Node($0, isVoter: voters.contains($0.name)) }
        links = (status.links ?? []).map(Link.init)
        fenceDevices = status.fenceDevices.map { Device($0, mask: mask) }
        survival = report.knowsOtherNodes ? status.survival?.scenarios.map { Scenario($0, mask: mask) } : nil
    }
}

extension ClusterStateDocument.Health {
    fileprivate init(_ health: ClusterHealth) {
        level = health.level.rawValue
        summary = "\(level.uppercased()): \(health.summary)"
        problems = health.entries
        notes = health.notes
    }
}

extension ClusterStateDocument.Quorum {
    fileprivate init(_ view: QuorumView) {
        isQuorate = view.isQuorate
        leader = view.leader
        term = view.term
        votes = view.voters.count(where: \.isHeard)
        needed = view.needed
        total = view.voters.count
    }
}

extension ClusterStateDocument.Node {
    fileprivate init(_ view: NodeView, isVoter: Bool) {
        name = view.name
        state = view.state.rawValue
        isOffline = view.isOffline
        isUnclean = view.isUnclean
        isStopped = view.isStopped
        isConfirmedOff = view.isConfirmedOff
        standby = view.standby
        maintenance = view.maintenance
        self.isVoter = isVoter
        addresses = view.addresses.map(\.description)
        lastHeard = view.lastHeard
    }
}

extension ClusterStateDocument.Link {
    fileprivate init(_ view: LinkView) {
        node = view.node
        link = view.link
        local = view.local.description
        remote = view.remote.description
        state = view.state.rawValue
        isChosen = view.isChosen
        lossInPerMille = view.lossInPerMille
        lossOutPerMille = view.lossOutPerMille
        roundTripMicroseconds = view.roundTripMicroseconds
    }
}

extension ClusterStateDocument.Device {
    fileprivate init(_ view: FenceDeviceView, mask: ParameterMask) {
        name = view.name
        agent = view.agent
        targets = view.targets
        if view.isFailing {
            state = "failed"
        } else if view.disabled != nil {
            state = "disabled"
        } else {
            state = view.checks?.isEmpty == false ? "ok" : "unchecked"
        }
        if case .disproved(let node) = view.disabled {
            failure = "it reported \(node) off while \(node) was running"
        } else {
            failure = view.isFailing ? view.failure.map { mask($0) } : nil
        }
    }
}

extension ClusterStateDocument.Scenario {
    fileprivate init(_ view: SurvivalView.Scenario, mask: ParameterMask) {
        (kind, title, continues, note) = (view.kind.rawValue, mask(view.title), view.continues, view.note)
        subject = mask(view.subject)
        gaps = view.gaps.map {
            .init(services: $0.summary, cause: $0.cause.rawValue, reason: mask($0.reason), remedy: $0.remedy)
        }
    }
}
