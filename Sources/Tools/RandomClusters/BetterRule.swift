/// What Haven does differently on purpose.
public enum BetterRule: String, Hashable, Sendable, CaseIterable {
    /// Copies of a group that leave their nodes are counted where they go; Pacemaker 2.1 piles them up there.
    case copiesAreCounted = "copies of a group are counted where they go"
    /// No more copies are promoted than should be; Pacemaker does not count those of a group on a node in maintenance.
    case promotedAreCounted = "no more copies are promoted than promoted-max"
    /// What must be apart is apart; with `interleave=true`, Pacemaker looks at one copy of the other clone only.
    case apartIsApart = "what must be apart from a clone is apart from all of its copies"
    /// What must run beside a clone does; Pacemaker lets a copy be promoted where no copy of the other clone is.
    case togetherIsTogether = "what must be promoted beside a clone is promoted nowhere else"
    /// What waits for `clone-min` copies waits for them; Pacemaker counts copies of a group that are disabled, too.
    case minimumIsAwaited = "what waits for clone-min copies does not start without them"
    /// What must start after a clone that runs nowhere does not run; with `require-all=false` it does in Pacemaker.
    case orderIsKept = "what must start after something that runs nowhere does not run"
    /// A copy is promoted where its agent wants that; Pacemaker exchanges copies that do not differ, and then knows no wish of
    /// either.
    case wishIsKnown = "a copy is promoted where its agent wants that"
    /// What others have to stop before stays until they have; Pacemaker moves it, though the stop of one of them failed.
    case stopIsAwaited = "what stops after something that cannot be stopped stays"
}

extension RandomCluster {
    /// A rule that one outcome breaks and another one keeps.
    func brokenRule(_ outcome: ClusterOutcome, _ other: ClusterOutcome) -> BetterRule? {
        if promotesTooMany(outcome), !promotesTooMany(other) { return .promotedAreCounted }
        if mixesWhatMustBeApart(outcome), !mixesWhatMustBeApart(other) { return .apartIsApart }
        if leadsAlone(outcome), !leadsAlone(other) { return .togetherIsTogether }
        if runsTooEarly(outcome), !runsTooEarly(other) { return .minimumIsAwaited }
        if runsAlone(outcome), !runsAlone(other) { return .orderIsKept }
        if leadsNobody(outcome), !leadsNobody(other) { return .wishIsKnown }
        if stopsTooEarly(outcome), !stopsTooEarly(other) { return .stopIsAwaited }
        return nil
    }

    private func promotesTooMany(_ outcome: ClusterOutcome) -> Bool {
        services.contains { service in
            let most = service.cloneOptions["promoted-max"].flatMap { Int($0) } ?? 1
            return service.isPromotable
                && slots.indices.contains { slot in
                    service.members.contains(slots[slot].primitive) && Array(outcome.promoted[slot]).count > most
                }
        }
    }

    private func mixesWhatMustBeApart(_ outcome: ClusterOutcome) -> Bool {
        constraints.contains { constraint in
            guard constraint.name == "rsc_colocation", constraint.attributes["score"] == "-INFINITY",
                [nil, "Started"].contains(constraint.attributes["rsc-role"]),
                [nil, "Started"].contains(constraint.attributes["with-rsc-role"])
            else { return false }
            let set = constraint.children.first?.children.compactMap { $0.attributes["id"] }
            let names = set ?? [constraint.attributes["rsc"], constraint.attributes["with-rsc"]].compactMap(\.self)
            let clones = services.filter { service in service.clone.map { names.contains($0) } ?? false }
            return clones.indices.contains { one in
                clones[..<one].contains { nodes(of: $0, outcome) & nodes(of: clones[one], outcome) != 0 }
            }
        }
    }

    private func leadsAlone(_ outcome: ClusterOutcome) -> Bool {
        constraints.contains { constraint in
            guard constraint.name == "rsc_colocation", constraint.attributes["score"] == "INFINITY",
                constraint.attributes["rsc-role"] == "Promoted", constraint.attributes["with-rsc-role"] == nil,
                let one = clone(constraint.attributes["rsc"]), let other = clone(constraint.attributes["with-rsc"])
            else { return false }
            let leading: UInt8 = slots.indices.filter { one.members.contains(slots[$0].primitive) }
                .reduce(0) { $0 | outcome.promoted[$1].bits }
            return leading & ~nodes(of: other, outcome) != 0
        }
    }

    private func runsTooEarly(_ outcome: ClusterOutcome) -> Bool {
        constraints.contains { constraint in
            guard constraint.name == "rsc_order", let first = clone(constraint.attributes["first"]), first.group != nil,
                let minimum = first.cloneOptions["clone-min"].flatMap({ Int($0) }),
                let then = services.first(where: { name(of: $0) == constraint.attributes["then"] })
            else { return false }
            return nodes(of: first, outcome).nonzeroBitCount < minimum && nodes(of: then, outcome) != 0
        }
    }

    private func runsAlone(_ outcome: ClusterOutcome) -> Bool {
        constraints.contains { constraint in
            guard constraint.name == "rsc_order", constraint.attributes["kind"] == "Mandatory",
                constraint.attributes["symmetrical"] != "false", constraint.attributes["require-all"] == "false",
                let first = clone(constraint.attributes["first"]),
                let then = services.first(where: { name(of: $0) == constraint.attributes["then"] })
            else { return false }
            return nodes(of: first, outcome) == 0 && nodes(of: then, outcome) != 0
        }
    }

    /// Whether a copy of a clone runs where its agent wants to be promoted, none is, and no constraint is about its roles.
    private func leadsNobody(_ outcome: ClusterOutcome) -> Bool {
        services.contains { service in
            guard service.isPromotable, !service.isUnique, service.members.count == 1,
                !constraints.contains(where: { $0.summary.contains("role=") && $0.summary.contains(name(of: service)) }
                ),
                let slot = slots.firstIndex(where: { $0.primitive == service.members[0] })
            else { return false }
            let wishes = primitives[service.members[0]].promotionScores
            return outcome.promoted[slot].isEmpty && outcome.running[slot].contains { wishes[$0, default: -1] > 0 }
        }
    }

    /// Whether something has moved though something that starts after it still runs, for its stop failed.
    private func stopsTooEarly(_ outcome: ClusterOutcome) -> Bool {
        constraints.contains { constraint in
            guard constraint.name == "rsc_order", constraint.attributes["symmetrical"] != "false",
                let first = services.first(where: { name(of: $0) == constraint.attributes["first"] }),
                let then = services.first(where: { name(of: $0) == constraint.attributes["then"] })
            else { return false }
            let isStuck = slots.indices.contains { slot in
                then.members.contains(slots[slot].primitive)
                    && slots[slot].failures.contains { $1.operation == "stop" && outcome.running[slot].contains($0) }
            }
            return isStuck && nodes(of: first, present) & ~nodes(of: first, outcome) != 0
        }
    }

    private func clone(_ name: String?) -> Service? { services.first { $0.clone != nil && $0.clone == name } }

    private func nodes(of service: Service, _ outcome: ClusterOutcome) -> UInt8 {
        slots.indices.filter { service.members.contains(slots[$0].primitive) }.reduce(0) {
            $0 | outcome.running[$1].bits
        }
    }
}
