public import ClusterModel
public import LoadBalancerModel

/// A query about one node, which the local agent passes on to that node.
public enum NodeQuery: Hashable, Codable, Sendable {
    /// See `AdminRequest.loadBalancerStatus`.
    case loadBalancerStatus(listener: String?)
    /// See `AdminRequest.exchanges`.
    case exchanges(listener: String?, last: Int)
    /// See `AdminRequest.accessLog`.
    case accessLog(LogLineQuery)
    /// See `AdminRequest.reportPiece`.
    case reportPiece(ReportQuery)
    /// See `AdminRequest.nodeProgress`.
    case nodeProgress
    /// See `ResourceAgentQuestion.obstacle`.
    case obstacle(VirtualIP)

    /// The protocol level from which a node answers these queries for its peers.
    public static let protocolLevel: UInt8 = 3

    /// Nil for a request that cannot be passed on.
    public init?(_ request: AdminRequest) {
        switch request {
        case .loadBalancerStatus(let listener, false): self = .loadBalancerStatus(listener: listener)
        case .exchanges(let listener, let last): self = .exchanges(listener: listener, last: last)
        case .accessLog(let request): self = .accessLog(request)
        case .reportPiece(let query): self = .reportPiece(query)
        case .nodeProgress: self = .nodeProgress
        case .resourceAgents(.obstacle(let virtual)): self = .obstacle(virtual)
        default: return nil
        }
    }

    /// The request that the node handles as if it came from its own admin socket.
    public var request: AdminRequest {
        switch self {
        case .loadBalancerStatus(let listener): .loadBalancerStatus(listener: listener, everyNode: false)
        case .exchanges(let listener, let last): .exchanges(listener: listener, last: last)
        case .accessLog(let request): .accessLog(request)
        case .reportPiece(let query): .reportPiece(query)
        case .nodeProgress: .nodeProgress
        case .obstacle(let virtual): .resourceAgents(.obstacle(virtual))
        }
    }
}
