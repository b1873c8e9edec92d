public import ClusterModel
import ConfigurationSchema
import Primitives
import ReplicatedState
import StandbyChecks

/// How an agent routes an admin request.
///
/// `AdminQuery` declares the replies that carry a value.
public struct RequestDeclaration: Hashable, Sendable {
    /// Which nodes handle a request.
    public enum Route: Hashable, Sendable {
        /// The node that received it from the admin socket. It is ignored when it comes from a peer.
        case local
        /// The leader. Without a leader a query is answered locally, and a change fails.
        case leader
        /// Each node for itself. The node that received it passes it on if its arguments ask for every node.
        case allNodes
    }

    /// The protocol level from which a cluster drains and restarts resources.
    public static let drainLevel: UInt8 = 3

    /// Which nodes handle the request.
    public let route: Route
    /// Whether the request changes anything; otherwise it is a query.
    public let isChange: Bool
    /// The lowest protocol level of a cluster whose leader understands the request.
    public let protocolLevel: UInt8
    private let baseTimeout: Duration
    private let drains: Int

    /// The default timeout is longer than an election; `drains` counts the drains that may precede the work.
    fileprivate init(
        _ route: Route,
        isChange: Bool,
        protocolLevel: UInt8 = ProtocolLevel.first,
        timeout: Duration = .seconds(20),
        drains: Int = 0
    ) {
        self.route = route
        self.isChange = isChange
        self.protocolLevel = protocolLevel
        baseTimeout = timeout
        self.drains = drains
    }

    /// How long the agent waits for the leader or the other nodes.
    public func timeout(_ properties: ClusterProperties) -> Duration {
        baseTimeout + properties.effectiveDrainTimeout.duration * drains
    }
}

extension AdminRequest {
    /// The route, protocol level and timeout of this request.
    public var declaration: RequestDeclaration {
        switch self {
        case .quorumStatus, .timing, .linkStatus, .keyStatus, .exchanges, .stickTable, .resourceAgents, .facts,
            .reportPiece, .fencing(.history), .fencing(.agents), .fencing(.agent), .fencing(.validate):
            RequestDeclaration(.local, isChange: false)
        case .timeline, .versions, .certificates: RequestDeclaration(.local, isChange: false)
        case .accessLog, .nodeProgress: RequestDeclaration(.local, isChange: false)
        case .token, .stopNode, .unblock, .clearSticks, .note, .debugStart: RequestDeclaration(.local, isChange: true)
        case .storeSticks: RequestDeclaration(.local, isChange: true)
        case .checkedEdit(_, _, let dryRun): RequestDeclaration(.local, isChange: !dryRun)

        case .status, .configuration, .failoverCheck, .placement, .forecast:
            RequestDeclaration(.leader, isChange: false)
        case .settlement: RequestDeclaration(.leader, isChange: false, protocolLevel: 3, timeout: .seconds(10))
        case .cleanup, .confirmOff, .rotateKey, .retireKey, .record, .stopAll:
            RequestDeclaration(.leader, isChange: true)
        case .edit(let edit, _): RequestDeclaration(.leader, isChange: true, protocolLevel: edit.leadersLevel)
        case .seedAttributes, .limitStandby, .replaceNode: RequestDeclaration(.leader, isChange: true, protocolLevel: 4)
        case .refresh, .stopLeavingResources: RequestDeclaration(.leader, isChange: true, protocolLevel: 4)
        case .storeCertificate, .removeCertificate: RequestDeclaration(.leader, isChange: true, protocolLevel: 4)
        case .updatePromotionBars:
            RequestDeclaration(.leader, isChange: true, protocolLevel: PromotionBar.protocolLevel)
        case .ban, .clear: RequestDeclaration(.leader, isChange: true, protocolLevel: 2)
        case .restart, .skipDrain, .clearOnNode:
            RequestDeclaration(.leader, isChange: true, protocolLevel: RequestDeclaration.drainLevel)
        case .fence: RequestDeclaration(.leader, isChange: true, timeout: .seconds(120))
        // The resource's servers may be drained first, and then its address.
        case .move(_, _, let end):
            RequestDeclaration(
                .leader,
                isChange: true,
                protocolLevel: end == nil ? ProtocolLevel.first : 2,
                timeout: .seconds(120),
                drains: 2
            )

        case .loadBalancerStatus: RequestDeclaration(.allNodes, isChange: false, timeout: .seconds(2))
        case .peerSessions: RequestDeclaration(.allNodes, isChange: false, protocolLevel: 4, timeout: .seconds(1))
        case .checkStarts: RequestDeclaration(.allNodes, isChange: false, protocolLevel: 6, timeout: .seconds(6))
        // Its agent may take 20 s for its metadata, and as long for its validation.
        case .observeStart:
            RequestDeclaration(
                .allNodes,
                isChange: false,
                protocolLevel: ObservationRequest.protocolLevel,
                timeout: .seconds(45)
            )
        case .onNode:
            RequestDeclaration(.allNodes, isChange: false, protocolLevel: NodeQuery.protocolLevel, timeout: .seconds(3))
        case .history, .decision: RequestDeclaration(.allNodes, isChange: false, timeout: .seconds(5))
        // Long enough for many lost datagrams in a row, or a short partition.
        case .stop: RequestDeclaration(.allNodes, isChange: true, timeout: .seconds(5))
        case .testAlerts:
            RequestDeclaration(.allNodes, isChange: true, timeout: AlertTestReport.longestDelivery + .seconds(5))
        // A change, because failed logins may lock an account.
        case .fencing(.check): RequestDeclaration(.allNodes, isChange: true)
        case .fencing(.setPower): RequestDeclaration(.local, isChange: true, timeout: .seconds(120))
        }
    }
}

extension ConfigurationEdit {
    /// The lowest protocol level of a cluster whose leader can decode this edit.
    fileprivate var leadersLevel: UInt8 {
        switch self {
        case .nodeCheck(.store(let check)): NodeCheck.options.level(of: check, atLeast: 4)
        case .nodeCheck, .notifyScript: 4
        case .setProperty(.drainTimeout): RequestDeclaration.drainLevel
        case .setAddresses, .setProperty(.named): 3
        case .storeAlert(let alert): alert.level
        case .deleteAlerts: 3
        case .addOrder(_, _, _, _, _, _, _, _?): 3
        case .createFenceDevice(let device) where device.isAskedForHosts: 3
        case .replaceFenceDevice(let device) where device.isAskedForHosts: 3
        case .storeListener, .storeRuleFiles, .removeRuleFile, .storeUser, .removeUser: 3
        case .drainServers, .undrainServers, .setAttributes, .addLocationRule, .setNodeUtilization,
            .setResourceUtilization, .addOrderSet, .addColocationSet, .replaceResources,
            .addColocation(_, _, _, _, _?, _, _), .addColocation(_, _, _, _, _, _?, _),
            .addColocation(_, _, _, _, _, _, _?),
            .addLocation(_, _, _, _, _?), .addOrder:
            2
        default: ProtocolLevel.first
        }
    }
}
