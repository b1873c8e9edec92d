import AdminAPI
import ClusterModel
import Consensus
import NodeCore
import Primitives
import Recovery
import ReplicatedState
import RequestCore

extension RequestDesk {
    /// Begins to carry a request out on the leader.
    mutating func begin(
        _ request: inout Pending,
        _ id: Random128,
        _ planner: RequestHandler.Planner,
        core: NodeCore,
        now: Instant,
        into actions: inout [Action]
    ) {
        request.settled = request.attempt
        if takeKnownAnswer(&request, id, core: core, into: &actions) { return }
        if case .edit(_, let expected?) = request.request, expected > core.state.version {
            // Versions only rise: somebody else leads, and this node does not know it yet.
            return retry(&request, id, at: now + RequestLimits.retryInterval)
        }
        if awaitsFollowers(&request, core: core, now: now) {
            return retry(&request, id, at: now + core.consensus.timing.heartbeatInterval / 2)
        }
        if case .skipDrain(let scope) = request.request, let target = Self.target(of: scope, core.state.configuration) {
            actions.append(.skipDrain(target))
        }
        switch planner(self, &request, core) {
        case .failure(let failure): respond(&request, id, .failed(failure.failure), &actions)
        case .success(.answer(let response)): respond(&request, id, response, &actions)
        case .success(.changes(let changes)):
            coordinator.proposed(id)
            var waiting: Set<Random128> = []
            let source: NodeID = if case .peer(let peer) = request.origin { peer } else { self.id }
            for change in changes {
                request.attempt += 1
                let number = Self.number(of: request.attempt, id)
                waiting.insert(number)
                actions.append(.change(change, RequestOrigin(id: number, node: source, uid: request.uid)))
            }
            request.stage = .proposed(waiting)
        }
    }

    /// Whether a request that needs every node waits for reachable ones whose last heartbeat was behind.
    private func awaitsFollowers(_ request: inout Pending, core: NodeCore, now: Instant) -> Bool {
        switch request.request {
        case .rotateKey, .retireKey:
            let deadline: Instant = request.catchUpDeadline ?? now + ChangeBarrier.timeout
            request.catchUpDeadline = deadline
            let behind: [NodeID] = core.nodesBehind(absentCount: true).compactMap(core.otherNode(named:))
            return now < deadline && behind.contains(where: core.isHeard)
        default: return false
        }
    }

    /// Every try has a number of its own, derived from the request's, so that its answer is its own too.
    private static func number(of attempt: UInt64, _ id: Random128) -> Random128 {
        Random128(high: id.high, low: id.low &+ attempt)
    }

    /// A change that an earlier leader took may have been carried out although nobody heard of it: then it is answered,
    /// because made again it would be refused for what it did itself.
    private mutating func takeKnownAnswer(
        _ request: inout Pending,
        _ id: Random128,
        core: NodeCore,
        into actions: inout [Action]
    ) -> Bool {
        let number = Self.number(of: request.attempt + 1, id)
        guard case .edit = request.request, let known = core.state.answered.last(where: { $0.id == number })
        else { return false }
        request.attempt += 1
        switch known.answer {
        case .applied(let version): respond(&request, id, .done(version: version, notes: request.notes), &actions)
        case .conflict(let current): conflict(&request, id, current: current, into: &actions)
        case .refused(let reason): respond(&request, id, .failed(AdminFailure(.refused, reason)), &actions)
        }
        return true
    }

    enum Beginning {
        case changes([Change])
        case answer(AdminResponse)
    }

    struct Refusal: Error {
        var failure: AdminFailure
        init(_ message: String, remedy: String = "") { failure = AdminFailure(.refused, message, remedy: remedy) }
    }

    func edit(_ edit: ConfigurationEdit, expected: ConfigurationVersion?, core: NodeCore) -> Result<Beginning, Refusal>
    {
        let state: ClusterState = core.state
        if let expected, expected != state.version {
            let text: String = "the configuration was changed concurrently (it is now at version \(state.version))"
            return .success(.answer(.failed(AdminFailure(.conflict, text, remedy: "review it and repeat the command"))))
        }
        return Self.configuration(after: edit, core).flatMap { changed in
            if let refusal = AddressCheck(core).objection(toVirtualIPsOf: changed) { return .failure(refusal) }
            if let refusal = Self.objection(toDeletionsIn: changed, core) { return .failure(refusal) }
            var changes: [Change] = Self.liftingStandbyLimits(for: edit, state)
            if changed != state.configuration { changes.insert(.configure(expected: state.version, changed), at: 0) }
            if changes.isEmpty { return .success(.answer(.done(version: state.version, notes: ["nothing to change"]))) }
            return .success(.changes(changes))
        }
    }

    func refresh(_ resource: ResourceName?, node: NodeName?, state: ClusterState) -> Result<Beginning, Refusal> {
        cleanup(resource, node: node, state: state).map { cleanups in
            // First, so that a start that the cleanup allows waits for the probes.
            let refresh: Change = .refresh(resource.map(state.configuration.members))
            guard case .changes(let changes) = cleanups else { return .changes([refresh]) }
            return .changes([refresh] + changes)
        }
    }

    func limitStandby(_ name: NodeName, _ state: ClusterState) -> Result<Beginning, Refusal> {
        node(name, state).map { .changes([.limitStandby(node: $0, isLimited: true)]) }
    }

    func rotateKey(_ request: inout Pending, force: Bool, core: NodeCore) -> Result<Beginning, Refusal> {
        let keys = core.state.keys ?? ClusterKeys()
        let behind = core.nodesBehind(absentCount: true).joined(separator: ", ")
        if keys.isRotating {
            return .failure(Refusal("key generation \(keys.newest) is still being distributed; waiting for \(behind)"))
        }
        if !behind.isEmpty, !force {
            return .failure(
                Refusal(
                    "\(behind) cannot receive the new key now",
                    remedy: "bring them back, or run haven key rotate --force; they then need a token to join again"
                )
            )
        }
        guard let change = keys.nextInstallation(leavesAbsentBehind: force) else {
            return .failure(Refusal("cannot get random numbers from the kernel"))
        }
        request.notes.append(
            "key generation \(keys.newest + 1) will be used as soon as every node has it: haven key status"
        )
        return .success(.changes([change]))
    }

    func retireKey(force: Bool, core: NodeCore) -> Result<Beginning, Refusal> {
        let behind = core.nodesBehind(absentCount: true).joined(separator: ", ")
        if !behind.isEmpty, !force {
            return .failure(
                Refusal(
                    "\(behind) may not have the current key",
                    remedy: "bring them back, or run haven key retire --force; they then need a token to join again"
                )
            )
        }
        return .success(.changes([.retireKeys]))
    }

    func node(_ name: NodeName, _ state: ClusterState) -> Result<NodeID, Refusal> {
        guard let node = state.configuration.node(named: name) else {
            let names = state.configuration.nodes.map(\.name).joined(separator: ", ")
            return .failure(Refusal("there is no node \"\(name)\"; nodes: \(names)"))
        }
        return .success(node.id)
    }

    /// Moves a resource, or a group by its first member, which the others follow.
    func move(
        _ name: ResourceName,
        to: NodeName?,
        for end: OrderEnd?,
        core: NodeCore
    ) -> Result<Beginning, Refusal> {
        if let refusal = Self.objection(to: end) { return .failure(refusal) }
        let state = core.state
        let resource = state.configuration.movable(name)
        guard state.configuration.resource(named: resource) != nil else {
            let names = state.configuration.resources.map(\.name).joined(separator: ", ")
            return .failure(Refusal("there is no resource \"\(resource)\"; resources: \(names)"))
        }
        if let clone = state.configuration.clone(of: resource) {
            let remedy = "keep it off a node: haven constraint location add \(resource) NODE -INFINITY"
            return .failure(Refusal("\(clone.name) is a clone and cannot be moved to a single node", remedy: remedy))
        }
        let current = state.assignments[resource]?.node
        guard state.configuration.isManaged(resource, on: current) else {
            return .failure(Refusal("\(resource) is unmanaged or in maintenance"))
        }
        let target: NodeID
        if let to {
            switch node(to, state) {
            case .success(let id): target = id
            case .failure(let refusal): return .failure(refusal)
            }
        } else {
            guard let best: NodeID = ForecastAnswer(core: core).destination(of: resource) else {
                return .failure(Refusal("no other node could run \(resource)", remedy: "see haven why \(name)"))
            }
            target = best
        }
        guard let node = state.configuration.node(target), !node.standby, node.role.runsResources,
            isOnline(target, core)
        else {
            let name = state.configuration.node(target)?.name ?? ""
            return .failure(Refusal("\(name) cannot run \(resource): it is in standby, a witness, or not online"))
        }
        if let text: String = core.objection(toMoving: resource, to: target) {
            return .failure(Refusal(text, remedy: "repair that first, or ban \(name) from the other nodes"))
        }
        if end == .nodeIsBack, current == nil || current == target {
            let text = current == nil ? "\(resource) is not running" : "\(resource) is already there"
            let remedy = "specify a duration: --for 1h"
            return .failure(Refusal("\(text), so there is no previous node to wait for", remedy: remedy))
        }
        if current == target, end == nil {
            return .success(.answer(.done(version: state.version, notes: ["\(resource) is already there"])))
        }
        return .success(.changes([.move(resource: resource, to: target, for: end)]))
    }

    private func isOnline(_ node: NodeID, _ core: NodeCore) -> Bool {
        if node == id { return true }
        if case .alive = core.consensus.peer(node)?.state { return true }
        return false
    }

    func cleanup(
        _ resource: ResourceName?,
        node name: NodeName?,
        state: ClusterState
    ) -> Result<Beginning, Refusal> {
        var target: NodeID?
        if let name {
            switch node(name, state) {
            case .success(let id): target = id
            case .failure(let refusal): return .failure(refusal)
            }
        }
        let members = resource.map(state.configuration.members)
        if let resource, members?.contains(where: { state.configuration.resource(named: $0) != nil }) != true {
            return .failure(Refusal("there is no resource \"\(resource)\""))
        }
        let names = members?.flatMap(state.configuration.unitNames) ?? state.failures.keys.sorted()
        let changes = names.filter { state.failures[$0] != nil }.map { Change.cleanup(resource: $0, node: target) }
        if changes.isEmpty {
            return .success(.answer(.done(version: state.version, notes: ["there were no failures"])))
        }
        return .success(.changes(Array(changes.prefix(NodeCore.mostRequests / 2))))
    }

    func fence(_ name: NodeName, core: NodeCore) -> Result<Beginning, Refusal> {
        let state = core.state
        let target: NodeID
        switch node(name, state) {
        case .success(let id): target = id
        case .failure(let refusal): return .failure(refusal)
        }
        // A leader hands over to the node that powers it off.
        if target == id,
            !state.configuration.nodes.contains(where: { $0.id != id && $0.role.votes && isOnline($0.id, core) })
        {
            return .failure(
                Refusal(
                    "\(name) is the leader, and no other node is available to fence it",
                    remedy: "stop its agent, or power it off manually"
                )
            )
        }
        if state.lacksFencing(target) {
            return .failure(Refusal("no fence device can fence \(name)", remedy: "add one: haven stonith create"))
        }
        let incarnation = core.newestIncarnation(of: target)
        guard incarnation > 0 else { return .failure(Refusal("\(name) has never been seen running")) }
        return .success(
            .changes([.fenceOrdered(node: target, incarnation: incarnation, reason: "requested by an operator")])
        )
    }
}
