import ByteRegex
import ClusterModel
import Placement
import Primitives
import XML

extension CIBReader {
    mutating func readConstraints() throws(PacemakerError) {
        let elements = configuration.child("constraints")?.children ?? []
        for element in elements {
            switch element.name {
            case "rsc_location": try readLocation(element)
            case "rsc_colocation": try readColocation(element)
            case "rsc_order": try readOrder(element)
            default: break
            }
        }
        readContainers()
        // Among equals, Pacemaker goes by names.
        input.ranks = Array(repeating: 0, count: resourceNames.count)
        let order = resourceNames.indices.sorted { resourceNames[$0] < resourceNames[$1] }
        for (rank, resource) in order.enumerated() { input.ranks[resource] = rank }
    }

    /// Puts what is inside a container where that is, and after it.
    private mutating func readContainers() {
        for (resource, detail) in details.enumerated() {
            guard let container = detail.options["container"].flatMap({ positions[$0] }), container != resource else {
                continue
            }
            input.colocations.append(SchedulerColocation(resource: resource, with: container, score: .infinity))
            input.orders.append(SchedulerOrder(first: [container], then: resource))
        }
    }

    private func score(_ element: XMLElement) -> Score? { element.attributes["score"].flatMap { Score(pacemaker: $0) } }

    // MARK: - Location

    private mutating func readLocation(_ element: XMLElement) throws(PacemakerError) {
        var resources: [Int] = []
        if let name = element.attributes["rsc"] { resources = positions[name].map { [$0] } ?? [] }
        if let pattern = element.attributes["rsc-pattern"] { resources += try matching(pattern) }
        for set in element.children("resource_set") { resources += self.set(set).resources }
        let role = element.attributes["role"].flatMap { ResourceRole(pacemaker: $0) }
        for resource in resources {
            if let node = element.attributes["node"].flatMap({ nodePositions[$0] }), let score = score(element) {
                input.locations.append(
                    SchedulerLocation(resource: resource, role: role, nodes: .node(node), score: score)
                )
            }
            for rule in element.children("rule") {
                let condition = NodeRule(rule, details[resource].options, parameters(of: resource))
                    .settled(at: WallTime(seconds: now))
                let nodes: SchedulerLocation.Nodes =
                    if let attribute = rule.attributes["score-attribute"] {
                        .scored(condition, attribute: attribute)
                    } else {
                        .matching(condition)
                    }
                let role = rule.attributes["role"].flatMap { ResourceRole(pacemaker: $0) } ?? role
                input.locations.append(
                    SchedulerLocation(resource: resource, role: role, nodes: nodes, score: score(rule) ?? Score(0))
                )
            }
        }
    }

    private func parameters(of resource: Int) -> Options {
        Options(details[resource].element.children("instance_attributes"), areNodes: true)
    }

    /// The resources whose names match a pattern, or do not where it begins with `!`.
    private func matching(_ text: String) throws(PacemakerError) -> [Int] {
        let isInverted = text.hasPrefix("!")
        let pattern: BytePattern
        do throws(BytePatternError) {
            pattern = try BytePattern(isInverted ? String(text.dropFirst()) : text)
        } catch {
            throw PacemakerError("rsc-pattern \(text): \(error)")
        }
        return resourceNames.indices.filter { pattern.matches(Array(resourceNames[$0].utf8)) != isInverted }
    }

    // MARK: - Colocation and order

    private func set(_ element: XMLElement) -> SchedulerSet {
        let members = element.children("resource_ref").compactMap { $0.attributes["id"].flatMap { positions[$0] } }
        var set = SchedulerSet(members)
        set.isSequential = element.attributes["sequential"].map(Options.isTrue) ?? true
        set.requiresAll = element.attributes["require-all"].map(Options.isTrue) ?? true
        set.role = element.attributes["role"].flatMap { ResourceRole(pacemaker: $0) }
        set.action = element.attributes["action"].flatMap { OrderAction(rawValue: $0) } ?? .start
        return set
    }

    private mutating func readColocation(_ element: XMLElement) throws(PacemakerError) {
        let score = score(element) ?? Score(0)
        let influence = element.attributes["influence"].map(Options.isTrue)
        let elements = element.children("resource_set")
        guard elements.isEmpty else {
            let pairs = SchedulerColocation.pairs(
                elements.map(set),
                scores: elements.map { self.score($0) ?? score },
                between: score
            )
            input.colocations += pairs
            return
        }
        guard let follower = element.attributes["rsc"].flatMap({ positions[$0] }),
            let primary = element.attributes["with-rsc"].flatMap({ positions[$0] })
        else { return }
        input.colocations.append(
            SchedulerColocation(
                resource: follower,
                role: element.attributes["rsc-role"].flatMap { ResourceRole(pacemaker: $0) },
                with: primary,
                withRole: element.attributes["with-rsc-role"].flatMap { ResourceRole(pacemaker: $0) },
                score: score,
                influence: influence
            )
        )
    }

    private mutating func readOrder(_ element: XMLElement) throws(PacemakerError) {
        let score = score(element)
        let kind =
            element.attributes["kind"]?.lowercased() ?? (score.map { $0.value > 0 } ?? true ? "mandatory" : "optional")
        // Others say when something happens, and nothing about the result.
        guard kind == "mandatory" else { return }
        let isSymmetrical = element.attributes["symmetrical"].map(Options.isTrue) ?? true
        let elements = element.children("resource_set")
        guard elements.isEmpty else {
            input.orders += SchedulerOrder.pairs(elements.map(set), isSymmetrical: isSymmetrical)
            return
        }
        guard let first = element.attributes["first"].flatMap({ positions[$0] }),
            let then = element.attributes["then"].flatMap({ positions[$0] })
        else { return }
        let firstAction = element.attributes["first-action"].flatMap { OrderAction(rawValue: $0) } ?? .start
        let thenAction =
            element.attributes["then-action"].flatMap { OrderAction(rawValue: $0) } ?? firstAction
        let needsAll = element.attributes["require-all"].map(Options.isTrue) ?? true
        input.orders.append(
            SchedulerOrder(
                first: [first],
                minimum: needsAll ? nil : 1,
                firstAction,
                then: then,
                thenAction,
                isSymmetrical: isSymmetrical
            )
        )
    }
}

extension NodeRule {
    /// Reads a rule.
    ///
    /// - Parameters:
    ///   - rule: The element.
    ///   - options: The meta attributes that an expression may compare with.
    ///   - parameters: The parameters that an expression may compare with.
    init(_ rule: XMLElement, _ options: Options, _ parameters: Options = Options()) {
        let parts = rule.children.compactMap { child -> NodeRule? in
            switch child.name {
            case "rule": NodeRule(child, options, parameters)
            case "expression": NodeRule(expression: child, options, parameters)
            case "date_expression": NodeRule(date: child) ?? .constant(false)
            // What is not understood is never true.
            default: .constant(false)
            }
        }
        self = rule.attributes["boolean-op"]?.lowercased() == "or" ? .any(parts) : .all(parts)
    }

    /// Reads a condition on the time; nil for one that this version has no words for.
    init?(date expression: XMLElement) {
        func quoted(_ name: String) -> String { "'\(expression.attributes[name] ?? "")'" }
        func settings(_ element: XMLElement) -> String {
            element.attributes.filter { $0.key != "id" }.map { "\($0.key)=\($0.value)" }.sorted().joined(separator: " ")
        }
        let words: String
        switch expression.attributes["operation"] {
        case "gt": words = "date gt \(quoted("start"))"
        case "lt": words = "date lt \(quoted("end"))"
        case "in_range":
            let end = expression.child("duration").map { "duration \(settings($0))" } ?? quoted("end")
            words = "date in_range \(quoted("start")) to \(end)"
        default:
            words = "date-spec \(expression.child("date_spec").map(settings) ?? "")"
        }
        guard let rule = try? NodeRule(expression: words), case .date = rule else { return nil }
        self = rule
    }

    private init(expression: XMLElement, _ options: Options, _ parameters: Options) {
        guard let attribute = expression.attributes["attribute"], let operation = expression.attributes["operation"]
        else {
            self = .constant(false)
            return
        }
        if operation == "defined" || operation == "not_defined" {
            self = operation == "defined" ? .defined(attribute) : .undefined(attribute)
            return
        }
        let written = expression.attributes["value"] ?? ""
        let value: String? =
            switch expression.attributes["value-source"] {
            case "meta": options[written]
            case "param": parameters[written]
            default: written
            }
        guard let comparison = Comparison(rawValue: operation), let value else {
            self = .constant(false)
            return
        }
        // Without a type, order is one of numbers and equality one of texts.
        let isOrder = comparison != .equal && comparison != .notEqual
        let isDecimal = (value + (expression.attributes["value"] ?? "")).contains(".")
        let kind =
            expression.attributes["type"].flatMap { Kind(rawValue: $0) }
            ?? (isOrder ? (isDecimal ? .number : .integer) : .string)
        self = .compares(attribute, comparison, .text(value), as: kind)
    }
}
