extension RandomCluster {
    /// A running clone, mostly promotable and with `notify=true`, just after a fault or a change.
    ///
    /// The scores leave no ties, so both schedulers must choose the same nodes.
    init(recovery seed: UInt64) {
        dice = Dice(seed: seed)
        nodes = (1...2 + dice.below(2)).map { Node(name: "n\($0)", zone: "a", isProbed: true) }
        properties = ["stonith-enabled": "true"]
        let ranking: [Int] = dice.mix(Array(nodes.indices))
        var database: Primitive = Primitive(name: "db")
        var clone: Service = Service(members: [0], clone: "db-clone")
        var slot: Slot = Slot(primitive: 0, running: NodeSet(bits: 1 << UInt8(nodes.count) - 1))
        if dice.happens(percent: 85) { clone.cloneOptions["notify"] = "true" }
        if dice.happens(percent: 20) { database.options["migration-threshold"] = "1" }
        if dice.happens(percent: 80) {
            clone.cloneOptions["promotable"] = "true"
            for (rank, node) in ranking.enumerated() { database.promotionScores[node] = 1000 - 100 * rank }
            slot.promoted.insert(ranking[0])
        }
        (primitives, services, slots) = ([database], [clone], [slot])
        if clone.isPromotable, dice.happens(percent: 40) { addDependent(on: ranking[0]) }
        disturb(dice.happens(percent: 60) ? ranking[0] : ranking[1])
    }

    /// A file system on DRBD.
    private mutating func addDependent(on node: Int) {
        primitives.append(Primitive(name: "fs"))
        services.append(Service(members: [1]))
        slots.append(Slot(primitive: 1, running: NodeSet(bits: 1 << UInt8(node))))
        constraints = [
            Element(
                "rsc_colocation",
                ["id": "with", "rsc": "fs", "with-rsc": "db-clone", "with-rsc-role": "Promoted", "score": "INFINITY"]
            ),
            Element(
                "rsc_order",
                ["id": "after", "first": "db-clone", "first-action": "promote", "then": "fs", "then-action": "start"]
            ),
        ]
    }

    private mutating func disturb(_ node: Int) {
        let isPromoted: Bool = slots[0].promoted.contains(node)
        let common: [String] = ["probe", "monitor", "monitor", "power cut", "lost", "standby"]
        let event: String = dice.pick(
            common + (isPromoted ? ["promote", "demote", "switch"] : ["start", "stop", "join"])
        )
        switch event {
        case "lost": nodes[node].state = .lost
        case "standby": nodes[node].isStandby = true
        case "join": slots[0].running.remove(node)
        case "switch": primitives[0].promotionScores[node] = 1
        case "monitor":
            let codes: [Int] = [1, 7] + (services[0].isPromotable ? [9] : [])
            slots[0].failures[node] = Failure(operation: event, count: 1, code: dice.pick(codes))
        case "start", "stop": slots[0].failures[node] = Failure(operation: event, count: nil)
        case "promote", "demote":
            slots[0].failures[node] = Failure(operation: event, count: 1)
            if dice.happens(percent: 70) { primitives[0].promotionScores[node] = 1 }
            if slots.count > 1 { slots[1].running = NodeSet() }
        default:
            for other in event == "probe" ? [node] : Array(nodes.indices) {
                let code: Int = slots[0].promoted.contains(other) ? 9 : 1
                slots[0].failures[other] = Failure(operation: "probe", count: 0, code: code)
                if slots.count > 1 { slots[1].running.remove(other) }
            }
        }
    }

    /// The same cluster with `notify=true` on every clone that can have it.
    var notifying: RandomCluster {
        var result: RandomCluster = self
        for index in services.indices where services[index].clone != nil && !services[index].isUnique {
            result.services[index].cloneOptions["notify"] = "true"
        }
        return result
    }
}
