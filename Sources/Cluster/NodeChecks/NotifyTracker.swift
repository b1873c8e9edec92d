public import ClusterModel
public import Primitives

/// Decides which commands of one notify script a node runs next.
///
/// It keeps no queue: the caller asks again when the commands have ended, and gets those of the newest state.
public struct NotifyTracker: Sendable {
    /// keepalived's default, for a node without a location score.
    private static let defaultPriority: Int = 100

    /// The script.
    public let script: NotifyScript
    /// The state whose commands were returned last.
    public private(set) var state: NotifyState?
    /// Whether keepalived has run the commands of either `BACKUP` or `FAULT`.
    private var inheritsStandby: Bool = false
    /// The resources that were added while this node was master, and have not started yet.
    private var joining: Set<ResourceName> = []
    /// Whether the master's commands must run again.
    private var isRepeatDue: Bool = false
    private let nodeName: NodeName?
    private let addresses: [ResourceName]
    private let members: [ResourceName]
    private let checks: Set<NodeCheck>
    private let basePriority: Int

    /// Follows a script on a node; `former` is the tracker for the previous configuration.
    public init(_ script: NotifyScript, in configuration: ClusterConfiguration, node: NodeID, former: NotifyTracker?) {
        let members: [ResourceName] = script.resources.flatMap(configuration.members(of:))
        (self.script, self.state, self.members) = (script, former?.state, members)
        if let former, former.state == .master {
            isRepeatDue = former.isRepeatDue
            joining = Set(members).subtracting(former.members).union(former.joining)
        }
        checks = Set(members.flatMap(configuration.nodeChecks(of:)))
        let first: ResourceName? = members.first.map { configuration.firstMember(beside: $0) ?? $0 }
        let name: NodeName? = configuration.node(node)?.name
        (nodeName, addresses) = (name, members.filter { configuration.resource(named: $0)?.isAddress == true })
        let score: Score? = configuration.locations.first { $0.resource == first && $0.node == name }?.score
        basePriority = score.map { Int($0.value) / NotifyScript.scorePerPriority } ?? Self.defaultPriority
    }

    /// Continues from the state whose commands an earlier agent or keepalived has run.
    public mutating func resume(from record: NotifyRecord) {
        (state, inheritsStandby) = (NotifyState(rawValue: record.rawValue), record == .standby)
    }

    /// Makes a resumed master repeat its commands if another node has held one of its addresses meanwhile.
    ///
    /// That node's commands may have taken a route or a cloud address.
    public mutating func reconsider(formerHolders: [ResourceName: Set<NodeName>]) {
        if state == .master, addresses.flatMap({ formerHolders[$0] ?? [] }).contains(where: { $0 != nodeName }) {
            state = nil
        }
    }

    /// Makes a master repeat its commands, because the kernel has dropped the routes of one of its addresses.
    public mutating func addressReturned(_ address: ResourceName) {
        if state == .master, addresses.contains(address) { isRepeatDue = true }
    }

    /// The commands for a change of state, in order; none if there is no change.
    ///
    /// - Parameters:
    ///   - resources: The states of resources on this node, without those that are changing or unmanaged.
    ///   - results: The states of this node's checks.
    ///   - hasLeft: Whether the node has left the cluster.
    /// - Returns: Each program with its arguments.
    public mutating func advance(
        resources: [ResourceName: NotifyState],
        results: [String: NodeCheckState],
        hasLeft: Bool
    ) -> [[String]] {
        let states: [NotifyState] = members.compactMap { resources[$0] }
        guard states.count == members.count else { return [] }
        joining = joining.filter { resources[$0] == .backup && states.contains(.master) }
        let next: NotifyState
        if members.allSatisfy({ resources[$0] == .master || joining.contains($0) }) {
            next = .master
        } else if hasLeft {
            next = .stop
        } else {
            let isVetoed: Bool = checks.contains { $0.weight == nil && fails(results[$0.name]) }
            next = isVetoed || states.contains(.fault) ? .fault : .backup
        }
        let repeats: Bool = exchange(&isRepeatDue, with: false)
        guard exchange(&state, with: next) != next || repeats else { return [] }
        if exchange(&inheritsStandby, with: false), next == .backup || next == .fault { return [] }
        let own: [String]? =
            switch next {
            case .master: script.master
            case .backup: script.backup
            case .fault: script.fault
            case .stop: script.stop
            }
        let arguments: [String] = [
            (script.type ?? .instance).rawValue, script.name, next.rawValue, "\(priority(results))",
        ]
        return [own, script.command.map { $0 + arguments }].compactMap(\.self)
    }

    /// An uncertain check neither begins nor ends a fault.
    private func fails(_ result: NodeCheckState?) -> Bool {
        if case .failed? = result { true } else { result == .uncertain && state == .fault }
    }

    /// keepalived's effective priority: a positive weight counts while its check passes, a negative one while it fails.
    private func priority(_ results: [String: NodeCheckState]) -> Int {
        if script.type == .group { return 0 }
        let weights: Int = checks.reduce(0) { sum, check in
            sum + (fails(results[check.name]) ? min(check.weight ?? 0, 0) : max(check.weight ?? 0, 0))
        }
        return min(max(basePriority + weights / NotifyScript.scorePerPriority, 1), 255)
    }
}
