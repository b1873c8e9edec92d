import AdminAPI
import ClusterModel
import LoadBalancerModel
import NodeCore
public import Primitives
import Recovery
public import ReplicatedState

/// Returns that many random bytes as hexadecimal digits; nil if there are none.
public typealias SecretGenerator = (_ bytes: Int) -> Secret?

/// Why a change is not made.
struct Refusal: Error {
    let failure: AdminFailure

    init(_ failure: AdminFailure) { self.failure = failure }
    init(_ message: String, remedy: String = "") { failure = AdminFailure(.refused, message, remedy: remedy) }
}

/// Checks an operator's change against the leader's state, and turns it into log entries.
struct ChangePlanner {
    /// The entries to commit, if any, and the notes of the response.
    struct Plan {
        let changes: [Change]
        let notes: [String]
        /// What the response waits for once the entries are applied.
        var move: MoveWatch?

        init(_ changes: [Change], note: String? = nil) { self.init(changes, notes: note.map { [$0] } ?? []) }
        init(_ changes: [Change], notes: [String]) { (self.changes, self.notes) = (changes, notes) }
    }

    private static let cookieKeyBytes: Int = 16

    let core: NodeCore
    let newSecret: SecretGenerator

    var state: ClusterState { core.state }

    /// The switch must have no `default`, so that a change without a plan does not compile.
    func plan(_ request: AdminRequest) throws(Refusal) -> Plan {
        switch request {
        case .edit(let change, let expected): try edit(change, expected: expected)
        case .move(let name, let target, let end): try move(name, to: target, for: end)
        case .ban(let name, let target, let end): try ban(name, from: target, for: end)
        case .restart(let name, let target): try restart(name, on: target)
        case .skipDrain: Plan([])
        case .clear(let name): try clear(name, on: nil)
        case .clearOnNode(let name, let target): try clear(name, on: node(target))
        case .cleanup(let name, let target): try cleanup(name, on: target)
        // The refresh comes first, so that a start that the cleanup allows waits for the probes.
        case .refresh(let name, let target):
            Plan([.refresh(name.map(state.configuration.members))] + (try cleanup(name, on: target).changes))
        case .fence(let target): try fence(target)
        case .confirmOff(let target): try confirmOff(target)
        case .limitStandby(let target): Plan([.limitStandby(node: try node(target), isLimited: true)])
        case .replaceNode(let target, let addresses): try replaceNode(target, addresses: addresses)
        case .rotateKey(let force): try rotateKey(force: force)
        case .retireKey(let force): try retireKey(force: force)
        case .stopLeavingResources: Plan([.stopAllLeavingResources])
        case .stopAll: Plan([.stopAll])
        case .record(let changes, let batch): Plan([.attributes(changes, batch)])
        case .updatePromotionBars(let update): Plan([.promotionBars(update)])
        case .seedAttributes(let seed, let names): Plan([.seedAttributes(seed, resources: names)])
        case .storeCertificate(let certificate): Plan([.storeCertificate(certificate)])
        case .removeCertificate(let path, let force): Plan([.removeCertificate(path: path, force: force)])
        case .timing, .nodeProgress, .keyStatus, .linkStatus, .stickTable, .storeSticks, .clearSticks, .reportPiece,
            .facts, .token, .quorumStatus, .timeline, .versions, .certificates, .exchanges, .accessLog, .resourceAgents,
            .debugStart, .note, .stopNode, .unblock, .checkedEdit, .status, .forecast, .configuration, .settlement,
            .failoverCheck, .placement, .loadBalancerStatus, .peerSessions, .onNode, .history, .decision, .testAlerts,
            .stop, .fencing, .checkStarts, .observeStart:
            throw Refusal("the leader does not commit this request")
        }
    }

    private func edit(_ edit: ConfigurationEdit, expected: ConfigurationVersion?) throws(Refusal) -> Plan {
        if let expected, expected != state.version { throw Refusal(.conflict(at: state.version)) }
        let changed: ClusterConfiguration = try configuration(after: edit)
        if let refusal: Refusal = AddressCheck(core).objection(toVirtualIPsOf: changed) { throw refusal }
        try checkDeletions(in: changed)
        var changes: [Change] = liftingStandbyLimits(for: edit)
        if changed != state.configuration { changes.insert(.configure(expected: state.version, changed), at: 0) }
        let notes: [String] = levelNotes(on: edit) + KeptSettings(state: state, edit: edit, changed: changed).notes
        return Plan(changes, notes: (changes.isEmpty ? ["nothing to change"] : []) + notes)
    }

    /// What a cluster file asks for, and older nodes cannot store.
    private func levelNotes(on edit: ConfigurationEdit) -> [String] {
        guard case .replaceAll(let wanted) = edit, state.protocolLevel < ResourceGroup.objectLevel else { return [] }
        return (wanted.groups ?? []).filter { $0.ordered == false }.map {
            "the group \($0.name) is ordered until every node is upgraded; "
                + "then run: haven resource meta \($0.name) ordered=false"
        }
    }

    /// The configuration after an edit; new virtual IPs are still to be checked.
    func configuration(after edit: ConfigurationEdit) throws(Refusal) -> ClusterConfiguration {
        var changed: ClusterConfiguration = try applying(numbered(edit))
        for index in changed.listenersWithoutKey {
            changed.listeners[index].cookie?.dynamicKey = try secret(bytes: Self.cookieKeyBytes)
        }
        try checkNodes(of: changed)
        return changed
    }

    func applying(_ edit: ConfigurationEdit) throws(Refusal) -> ClusterConfiguration {
        do throws(EditError) {
            return try state.configuration(after: edit)
        } catch {
            throw Refusal("\(error)")
        }
    }

    /// The deletion of a managed resource stops it, which must not happen to one that another manager has too.
    func checkDeletions(in changed: ClusterConfiguration) throws(Refusal) {
        for case .blocked(let unit, .managedElsewhere(_, let manager)) in core.notices {
            let name: ResourceName = UnitName.configured(unit)
            guard state.assignments[unit] != nil, changed.resource(named: name) == nil,
                state.configuration.resource(named: name)?.managed == true
            else { continue }
            let remedy: String = "run haven resource unmanage \(name) first"
            throw Refusal("\(name) would stop, but \(manager) manages it too", remedy: remedy)
        }
    }

    private func rotateKey(force: Bool) throws(Refusal) -> Plan {
        let keys: ClusterKeys = state.keys ?? ClusterKeys()
        let behind: String = core.nodesBehind(absentCount: true).joined(separator: ", ")
        if keys.isRotating {
            throw Refusal("key generation \(keys.newest) is still being distributed; waiting for \(behind)")
        }
        if !behind.isEmpty, !force {
            throw Refusal("\(behind) cannot receive the new key now", remedy: Self.remedy(forcing: "rotate"))
        }
        guard let change: Change = keys.nextInstallation(leavesAbsentBehind: force, newSecret) else {
            throw Refusal(AdminFailure.noRandomness.message)
        }
        let note: String = "key generation \(keys.newest + 1) will be used as soon as every node has it"
        return Plan([change], note: "\(note): haven key status")
    }

    private func retireKey(force: Bool) throws(Refusal) -> Plan {
        let behind: String = core.nodesBehind(absentCount: true).joined(separator: ", ")
        if behind.isEmpty || force { return Plan([.retireKeys]) }
        throw Refusal("\(behind) may not have the current key", remedy: Self.remedy(forcing: "retire"))
    }

    private static func remedy(forcing command: String) -> String {
        "bring them back, or run haven key \(command) --force; they then need a token to join again"
    }

    private func secret(bytes: Int) throws(Refusal) -> Secret {
        guard let secret: Secret = newSecret(bytes) else { throw Refusal(AdminFailure.noRandomness.message) }
        return secret
    }
}

extension ClusterState {
    /// The configuration after an edit, without the parts of groups that older nodes would drop.
    func configuration(after edit: ConfigurationEdit) throws(EditError) -> ClusterConfiguration {
        var changed: ClusterConfiguration = try configuration.applying(onMembersIfNeeded(edit))
        guard protocolLevel < GroupMeta.protocolLevel, let groups: [ResourceGroup] = changed.groups else {
            return changed
        }
        for index in groups.indices {
            changed.groups?[index].meta = nil
            changed.groups?[index].ownMeta = nil
        }
        guard protocolLevel < ResourceGroup.objectLevel else { return changed }
        for index in groups.indices { changed.groups?[index].ordered = nil }
        changed.resolveMembers()
        return changed.withLevel5Constraints
    }

    /// While a group cannot store its target role, its commands set every member, as on the older nodes.
    private func onMembersIfNeeded(_ edit: ConfigurationEdit) -> ConfigurationEdit {
        guard protocolLevel < GroupMeta.protocolLevel, case .setEnabled(let names, let enabled) = edit else {
            return edit
        }
        return .setEnabled(resources: names.flatMap(configuration.members), enabled: enabled)
    }
}

extension ClusterKeys {
    /// The change that distributes the next generation; nil without random bytes.
    public func nextInstallation(leavesAbsentBehind: Bool, _ newSecret: SecretGenerator) -> Change? {
        newSecret(32).map { .installKey(generation: newest + 1, secret: $0, leavesAbsentBehind: leavesAbsentBehind) }
    }
}
