import ClusterModel
import ConfigurationSchema
import Placement
import Primitives
import XML

/// What starts before what, because it must run with it.
struct StartOrder {
    private let graph: ColocationGraph
    private let configuration: ClusterConfiguration
    private var known: [ResourceName: Set<ResourceName>] = [:]

    init(_ configuration: ClusterConfiguration) {
        self.configuration = configuration
        graph = ColocationGraph(configuration)
    }

    /// Whether a virtual IP starts before the service that it is colocated with.
    func isEarly(_ address: ResourceName, for service: ResourceName) -> Bool {
        graph.mandatoryPrimaries(of: address).contains(service)
            && configuration.startsEarly(address, colocatedWith: service)
    }

    /// Whether a resource follows a service through a virtual IP that does not wait for that service.
    mutating func mayOvertake(_ resource: ResourceName, _ service: ResourceName) -> Bool {
        graph.mandatoryFollowers(of: service).contains { address in
            isEarly(address, for: service) && (address == resource || isStarted(resource, after: address))
        }
    }

    /// Whether an order restarts its second resource with its first, which a colocation alone does not.
    ///
    /// A group does, and sockets outlast the restart of a virtual IP.
    func addsRestart(_ order: OrderConstraint) -> Bool {
        if case .virtualIP? = configuration.resource(named: order.first)?.kind { return false }
        return order.kind == .mandatory && order.symmetrical
            && configuration.group(with: order.first)?.resources.contains(order.then) != true
    }

    /// Whether a resource starts only when another one runs, and stops before it.
    mutating func isStarted(_ resource: ResourceName, after other: ResourceName) -> Bool {
        if let reached = known[resource] { return reached.contains(other) }
        let reached = Precedence.reached(from: graph.mandatoryPrimaries(of: resource)) {
            graph.mandatoryPrimaries(of: $0)
        }
        known[resource] = reached
        return reached.contains(other)
    }
}

extension CIBImport {
    /// Reads an order; what colocations and groups imply is not said again.
    mutating func readOrder(_ element: XMLElement, _ resolver: SubjectResolver, _ implied: inout StartOrder) {
        let label = element.label
        let attributes = element.attributes
        findings.rest(
            of: element,
            attributes: [
                "first", "then", "first-action", "then-action", "kind", "score", "symmetrical", "require-all",
            ],
            children: ["resource_set"]
        )
        let subjects: [SubjectResolver.Subject]
        let pairs: [SchedulerOrder]
        if element.children("resource_set").isEmpty {
            let ids: [String] = [attributes["first"] ?? "", attributes["then"] ?? ""]
            guard let named = resolver.subjects(ids, of: element, &findings) else { return }
            guard let pair = Self.pair(attributes) else {
                return findings.missing(element.line, label, "its action must be start, stop, promote or demote")
            }
            (subjects, pairs) = (named, [pair])
        } else {
            guard let (sets, named) = resolver.sets(of: element, &findings) else { return }
            (subjects, pairs) = (named, SchedulerOrder.pairs(sets, isSymmetrical: true) + Self.chains(inChoices: sets))
        }
        guard let kind = Self.kind(attributes) else {
            let known = OrderKind.allCases.map(\.rawValue).joined(separator: ", ")
            return findings.missing(element.line, label, "its kind must be one of \(known)")
        }
        let isOneWay = attributes["symmetrical"].map { !Options.isTrue($0) } ?? false
        var order = OrderConstraint(id: "", first: "", then: "", kind: kind)
        order.symmetrical = !isOneWay || kind == .serialize
        var isImplied = true
        // One of several is enough for some.
        let steps = pairs.flatMap { pair in
            (pair.minimum == nil ? pair.first.map { [$0] } : [pair.first]).map { (firsts: $0, pair: pair) }
        }
        for (number, step) in steps.enumerated() {
            let firsts = step.firsts.map { step.pair.firstAction.ends ? subjects[$0].first : subjects[$0].last }
            let then = subjects[step.pair.then]
            (order.first, order.then) = (firsts[0], step.pair.thenAction.ends ? then.last : then.first)
            (order.firstGroup, order.thenGroup) = (subjects[step.firsts[0]].group, then.group)
            (order.firstAction, order.thenAction) = (step.pair.firstAction, step.pair.thenAction)
            guard isPromotable(firsts, order.firstRole), isPromotable([order.then], order.thenRole) else {
                return findings.missing(
                    element.line,
                    label,
                    "it refers to the promoted role of a resource that is not a promotable clone"
                )
            }
            order.id = (attributes["id"] ?? "order") + (steps.count == 1 ? "" : "-\(number + 1)")
            if firsts.count > 1 {
                isImplied = false
                addChoice(of: step.firsts.map { subjects[$0].group ?? subjects[$0].last }, order, element)
                continue
            }
            order.requireAll = requireAll(of: order, element, isChoice: step.pair.minimum != nil)
            if !carryOver(order.normalized, element, &implied) { isImplied = false }
        }
        guard isImplied else { return }
        let stops = isOneWay ? "; they also stop in reverse order, unless a stop order says otherwise" : ""
        findings.note(element.line, label, "their mandatory colocation already implies it\(stops)")
    }

    /// Adds an order of two, or tells why not.
    ///
    /// - Returns: Whether colocations and groups say it already.
    private mutating func carryOver(
        _ order: OrderConstraint,
        _ element: XMLElement,
        _ implied: inout StartOrder
    ) -> Bool {
        if order.first == order.then {
            let actions = [order.firstAction, order.thenAction]
            if actions[0] == actions[1] || actions == [.start, .promote] || actions == [.demote, .stop] {
                return true
            }
            findings.missing(element.line, element.label, "it orders \(order.first) against itself")
            return false
        }
        if order.isAboutStarts, implied.isEarly(order.first, for: order.then) { return true }
        // A colocation waits for one instance only, whatever clone-min says.
        if order.isAboutStarts, draft.configuration.minimum(of: order) == 1,
            !implied.mayOvertake(order.pair[1], order.pair[0]),
            implied.isStarted(order.pair[1], after: order.pair[0]), !implied.addsRestart(order)
        {
            return true
        }
        if order.firstAction.ends, order.thenAction.ends, implied.isStarted(order.pair[1], after: order.pair[0]),
            let group: ResourceName = groupOf[order.first], groupOf[order.then] == group
        {
            findings.missing(element.line, element.label, "the members of \(group) always stop in reverse order")
            return false
        }
        let isReversed = order.isAboutStarts && implied.isStarted(order.pair[0], after: order.pair[1])
        if isReversed, order.kind == .serialize { return true }
        if isReversed { tellOfReverse(order, element) } else { add(order, element) }
        return false
    }

    private func isPromotable(_ resources: [ResourceName], _ role: ConstraintRole?) -> Bool {
        role == nil || resources.allSatisfy { draft.configuration.clone(of: $0)?.promoted != nil }
    }

    /// The first resource named and the second one; nil where an action is unknown.
    private static func pair(_ attributes: [String: String]) -> SchedulerOrder? {
        let word = attributes["first-action"] ?? "start"
        guard let first = OrderAction(rawValue: word),
            let then = OrderAction(rawValue: attributes["then-action"] ?? word)
        else { return nil }
        return SchedulerOrder(first: [0], first, then: 1, then)
    }

    /// Pacemaker's kind, which older clusters say by a score; nil for an unknown one.
    private static func kind(_ attributes: [String: String]) -> OrderKind? {
        if let word = attributes["kind"] { return OrderKind(word: word) }
        guard let score = attributes["score"].flatMap({ Score(pacemaker: $0) }) else { return .mandatory }
        return score == Score(0) ? .optional : .mandatory
    }

    private mutating func tellOfReverse(_ order: OrderConstraint, _ element: XMLElement) {
        let reason = "\(order.first) is colocated with \(order.then), so it starts after it"
        let remedy = "reverse that colocation: \(order.then) with \(order.first)"
        findings.missing(element.line, element.label, reason, remedy)
    }

    /// Adds an order that one of several is enough for, which only sets can say.
    private mutating func addChoice(of firsts: [ResourceName], _ order: OrderConstraint, _ element: XMLElement) {
        let label = element.label
        guard order.kind == .mandatory else {
            let reason = "with kind=\(order.kind.rawValue) none of them has to run"
            return findings.missing(element.line, label, reason, "remove require-all or kind")
        }
        guard order.isAboutStarts else {
            return findings.missing(
                element.line,
                label,
                "require-all=false is supported only for starts and promotions"
            )
        }
        let known = draft.configuration.orderSets ?? []
        guard known.count < ConfigurationLimits.setConstraints else {
            let reason = "a cluster has at most \(ConfigurationLimits.setConstraints) set constraints"
            return findings.missing(element.line, label, reason)
        }
        guard draft.hasRoom(for: element, &findings) else { return }
        var set = OrderSet(id: order.id, sets: [ResourceSet(firsts), ResourceSet([order.thenGroup ?? order.then])])
        set.sets[0].requireAll = false
        (set.sets[0].action, set.sets[1].action) = (order.firstAction, order.thenAction)
        set.symmetrical = order.symmetrical
        draft.configuration.orderSets = known + [draft.configuration.resolving(set)]
        draft.note(.orderSets, element.line)
    }

    private mutating func add(_ order: OrderConstraint, _ element: XMLElement) {
        let label = element.label
        if let index = orderPlaces[order.asWritten.steps], let known = draft.configuration.orders?[index] {
            let reason = "it orders the same actions as the constraint on line \(draft.line(.orders, index))"
            if order.kind == known.kind {
                // Both apply, so the stricter setting of each does.
                draft.configuration.orders?[index].symmetrical = known.symmetrical || order.symmetrical
                if order.requireAll == nil { draft.configuration.orders?[index].requireAll = nil }
            }
            if order.kind == known.kind || known.kind == .mandatory {
                return findings.note(element.line, label, "\(reason), which already covers it")
            }
            guard order.kind == .mandatory else {
                return findings.missing(element.line, label, "\(reason), and only one is allowed")
            }
            draft.configuration.orders?[index].kind = .mandatory
            draft.configuration.orders?[index].symmetrical = order.symmetrical
            draft.configuration.orders?[index].requireAll = order.requireAll
            return findings.note(element.line, label, "\(reason), which is now mandatory")
        }
        guard draft.hasRoom(for: element, &findings) else { return }
        if draft.configuration.orders == nil { draft.configuration.orders = [] }
        orderPlaces[order.asWritten.steps] = draft.configuration.orders?.count
        draft.configuration.orders?.append(order)
        draft.note(.orders, element.line)
    }
}
