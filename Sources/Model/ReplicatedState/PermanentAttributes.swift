import ClusterModel
public import Primitives

/// What resource agents have recorded about their data, and a reboot does not end.
///
/// A node keeps it when it yields its branch, because it tells the majority whose data is the newest (RULE 4.2-f).
public struct PermanentAttributes: Hashable, Codable, Sendable {
    /// The protocol level from which a bypassed node hands them over.
    public static let protocolLevel: UInt8 = 7

    /// Rises with each change, so the higher of two is the newer.
    let serial: UInt64
    let cluster: [String: String]
    let nodes: [NodeID: [String: String]]
    let bars: [PromotionBar]
    let replicas: [ResourceName: ReplicaRecord]?
}

/// How far the bypassed nodes have handed over their attributes.
struct AttributeHandover: Hashable, Codable, Sendable {
    /// The newest set from before the bypass; what differs from it was changed by the majority.
    var base: PermanentAttributes
    var returned: [NodeID] = []
}

extension ClusterState {
    /// More changes than a branch can make.
    private static let writeOffStep: UInt64 = 1 << 32

    /// What a node keeps of this state when it yields; while promotions are held, changes say nothing about the data.
    public var attributesToKeep: PermanentAttributes { attributeHandover?.base ?? permanentAttributes }

    /// Whether a bypassed node may know more about the data than this state does.
    public func awaitsAttributes(from node: NodeID) -> Bool {
        holdsPromotions(for: node) && attributeHandover?.returned.contains(node) != true
    }

    private var permanentAttributes: PermanentAttributes {
        PermanentAttributes(
            serial: attributeSerial ?? 0,
            cluster: recorded?.cluster ?? [:],
            nodes: recorded?.lasting ?? [:],
            bars: promotionBars ?? [],
            replicas: replicas
        )
    }

    /// Applies a change, and counts it if it concerns permanent attributes.
    mutating func countingAttributes<Answer>(_ change: (inout ClusterState) -> Answer) -> Answer {
        let before: PermanentAttributes = permanentAttributes
        let answer: Answer = change(&self)
        if permanentAttributes != before { raiseAttributeSerial(by: 1) }
        return answer
    }

    mutating func beginAttributeHandover(from nodes: [NodeID]) {
        guard protocolLevel >= PermanentAttributes.protocolLevel else { return }
        attributeHandover = attributeHandover ?? AttributeHandover(base: permanentAttributes)
        attributeHandover?.returned.removeAll(where: nodes.contains)
    }

    /// Ends the handover once promotions are free.
    ///
    /// The attributes that describe written-off data must never count as newer from then on.
    mutating func closeAttributeHandover(hasWriteOff: Bool) {
        guard attributeHandover != nil, !(bypassed ?? []).contains(where: holdsPromotions) else { return }
        attributeHandover = nil
        if hasWriteOff { raiseAttributeSerial(by: Self.writeOffStep) }
    }

    /// Adopts the attributes of a bypassed node if they are the newest, except those that the majority has changed.
    mutating func adopt(_ returned: PermanentAttributes, from node: NodeID) {
        guard awaitsAttributes(from: node) else { return }
        var handover: AttributeHandover = attributeHandover ?? AttributeHandover(base: permanentAttributes)
        handover.returned.append(node)
        defer { attributeHandover = handover }
        // Below protocol level 7 all serials are 0, and the node that stopped last knows most.
        guard returned.serial >= handover.base.serial else { return }
        let base: PermanentAttributes = exchange(&handover.base, with: returned)
        var result: RecordedAttributes = recorded ?? RecordedAttributes()
        result.replace(base.cluster, with: returned.cluster, of: .cluster)
        for id in configuration.nodes.map(\.id) {
            result.replace(base.nodes[id] ?? [:], with: returned.nodes[id] ?? [:], of: .node(id, .forever))
        }
        recorded = result
        for lost in writtenOff ?? [] { dropAttributes(naming: lost) }
        let own: [PromotionBar] = (promotionBars ?? []).filter {
            !base.bars.contains($0) && !returned.bars.contains($0)
        }
        promotionBars = own + returned.bars
        prunePromotionBars()
        adoptReplicas(returned.replicas ?? [:], base: base.replicas ?? [:])
        attributeSerial = max(attributeSerial ?? 0, returned.serial)
    }

    private mutating func raiseAttributeSerial(by step: UInt64) {
        if protocolLevel >= PermanentAttributes.protocolLevel { attributeSerial = (attributeSerial ?? 0) &+ step }
    }
}

extension RecordedAttributes {
    fileprivate mutating func replace(_ old: [String: String], with new: [String: String], of owner: AttributeOwner) {
        for name in Set(old.keys).union(new.keys) where self[owner][name] == old[name] && old[name] != new[name] {
            make(AttributeChange(owner, name, new[name]))
        }
    }
}
