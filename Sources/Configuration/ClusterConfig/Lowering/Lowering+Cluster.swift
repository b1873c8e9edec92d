import ClusterModel
import ConfigurationSchema
import Primitives

extension Lowering {
    mutating func node(_ item: SyntaxNode, _ index: Int) -> Node {
        var reader = MappingReader(item, "a node", &diagnostics)
        let name = requiredText("name", &reader, "the node", example: "name: controller1")
        let what = "node \"\(name?.text ?? "")\""
        var node = Node(id: NodeID(UInt8(truncatingIfNeeded: index + 1)), name: name?.text ?? "", addresses: [])
        if let entry = reader.take("addresses") {
            places.note(entry.keyPosition, .nodes, index, field: "addresses")
            for (text, position) in entry.value.texts("\"addresses\"", &diagnostics) {
                let address = attempt(at: position) { () throws(WordProblem) in try Values.address("addresses", text) }
                if let address { node.addresses.append(address) }
            }
        } else {
            let remedy = "add addresses: [192.168.0.10]"
            diagnostics.append(Diagnostic(reader.position, "\(what) has no \"addresses\"", remedy: remedy))
        }
        if let id = optionalText("id", &reader) {
            places.note(id.at, .nodes, index, field: "id")
            let number = attempt(at: id.at) { () throws(WordProblem) in try Values.integer("id", id.text, 1...255) }
            if let number { node.id = NodeID(UInt8(number)) }
        }
        if let role = optionalText("role", &reader) {
            places.note(role.at, .nodes, index, field: "role")
            node.role = attempt(at: role.at) { () throws(WordProblem) in try Values.role(role.text) } ?? .member
        }
        if reader.has("standby") { namedState.insert(.standby(node: node.name)) }
        if reader.has("maintenance") { namedState.insert(.maintenance(node: node.name)) }
        node.standby = flag("standby", &reader)
        node.maintenance = flag("maintenance", &reader)
        if let entry = reader.take("attributes") {
            places.note(entry.keyPosition, .nodes, index, field: "attributes")
            var attributes = MappingReader(entry.value, "\"attributes\"", &diagnostics)
            let settings = settings(attributes.takeRest())
            node.attributes = Dictionary(settings.map { ($0.name, $0.value) }) { _, last in last }
        }
        node.utilization = utilization(.nodes, index, &reader)
        reader.finish(what, &diagnostics)
        return node
    }

    /// How much room a node has, or a resource needs.
    mutating func utilization(
        _ section: ConfigurationPlace.Section,
        _ index: Int,
        _ reader: inout MappingReader
    ) -> [String: Int]? {
        guard let entry = reader.take("utilization") else { return nil }
        places.note(entry.keyPosition, section, index, field: "utilization")
        var fields = MappingReader(entry.value, "\"utilization\"", &diagnostics)
        var result: [String: Int] = [:]
        for field in fields.takeRest() {
            guard let text = field.value.text("\"\(field.key)\"", &diagnostics) else { continue }
            result[field.key] = attempt(at: field.value.position) { () throws(WordProblem) in
                try Values.integer("utilization \(field.key)", text, ConfigurationLimits.room)
            }
        }
        return result.isEmpty ? nil : result
    }

    mutating func flag(_ name: String, _ reader: inout MappingReader) -> Bool {
        guard let flag = optionalText(name, &reader) else { return false }
        return attempt(at: flag.at) { () throws(WordProblem) in try Values.boolean(name, flag.text) } ?? false
    }

    mutating func properties(_ entry: SyntaxEntry, _ properties: inout ClusterProperties) {
        places.note(entry.keyPosition, .properties)
        var reader = MappingReader(entry.value, "\"properties\"", &diagnostics)
        for option in ClusterProperties.options.descriptions {
            for name in [option.name] + option.aliases {
                guard let entry: SyntaxEntry = reader.take(name),
                    let setting: Setting = settings([entry], of: ClusterProperties.options).first
                else { continue }
                places.note(entry.value.position, .properties, field: option.name)
                propertySettings.append(setting)
                if option.name == "maintenance-mode" { namedState.insert(.maintenanceMode) }
                attempt(at: entry.value.position) { () throws(WordProblem) in
                    try ClusterProperties.options.apply(setting, to: &properties, bare: .seconds)
                }
            }
        }
        reader.finish("\"properties\"", &diagnostics)
    }

    mutating func group(_ item: SyntaxNode, _ index: Int) -> ResourceGroup {
        var reader = MappingReader(item, "a group", &diagnostics)
        let name = requiredText("name", &reader, "the group", example: "name: shop")
        if let name { places.note(name.position, .groups, index, field: "name") }
        var group = ResourceGroup(name: name?.text ?? "", resources: [])
        if let entry = reader.take("resources") {
            places.note(entry.keyPosition, .groups, index, field: "resources")
            group.resources = entry.value.texts("\"resources\"", &diagnostics).map(\.text)
        }
        if let text = optionalText("ordered", &reader) {
            let value = attempt(at: text.at) { () throws(WordProblem) in try Values.boolean("ordered", text.text) }
            if value == false { group.ordered = false }
        }
        var meta: [String: String?] = [:]
        for entry in entries("meta", &reader) {
            guard let setting: Setting = settings([entry], of: Resource.metaAttributes).first else { continue }
            attempt(at: entry.value.position) { () throws(WordProblem) in
                let (name, value): (String, String?) = try GroupMeta.canonical(setting.name, setting.value)
                meta[name] = .some(value)
            }
        }
        namedMeta.groups[group.name] = meta
        reader.finish("group \"\(group.name)\"", &diagnostics)
        return group
    }

    mutating func clone(_ item: SyntaxNode, _ index: Int) -> ResourceClone {
        var reader = MappingReader(item, "a clone", &diagnostics)
        let resource = reference("resource", .clones, index, &reader, "the clone")
        var clone = ResourceClone(of: resource)
        if let name = optionalText("name", &reader) {
            places.note(name.at, .clones, index, field: "name")
            clone.name = name.text
        }
        for entry in reader.takeRest() {
            places.note(entry.keyPosition, .clones, index, field: entry.key)
            guard let text = entry.value.text("\"\(entry.key)\"", &diagnostics) else { continue }
            attempt(at: entry.value.position) { () throws(WordProblem) in
                try ResourceClone.options.apply(Setting(name: entry.key, value: text), to: &clone, bare: .seconds)
            }
        }
        return clone
    }

    mutating func constraints(_ entry: SyntaxEntry, _ configuration: inout ClusterConfiguration) {
        var reader = MappingReader(entry.value, "\"constraints\"", &diagnostics)
        each("location", .locations, &reader) { lowering, item, _ in
            var fields = MappingReader(item, "a location constraint", &lowering.diagnostics)
            let what = "the location constraint"
            if let rule = lowering.optionalText("rule", &fields) {
                let constraint = lowering.locationRule(rule, item, &fields, configuration.locationRules?.count ?? 0)
                configuration.locationRules = (configuration.locationRules ?? []) + [constraint]
                return
            }
            // Those with rules stand in a list of their own.
            let index = configuration.locations.count
            lowering.places.note(item.position, .locations, index)
            let resource = lowering.reference("resource", .locations, index, &fields, what)
            let node = lowering.reference("node", .locations, index, &fields, what)
            let score = lowering.score(.locations, index, &fields)
            let id = lowering.optionalText("id", &fields)?.text ?? "location-\(resource)-\(node)-\(score)"
            var constraint = LocationConstraint(id: id, resource: resource, node: node, score: score)
            if let text = lowering.optionalText("resource-discovery", &fields) {
                lowering.places.note(text.at, .locations, index, field: "resource-discovery")
                constraint.discovery =
                    lowering.attempt(at: text.at) { () throws(WordProblem) in try Values.discovery(text.text) } ?? nil
            }
            fields.finish(what, &lowering.diagnostics)
            configuration.locations.append(constraint)
        }
        each("colocation", .colocations, &reader) { lowering, item, _ in
            var fields = MappingReader(item, "a colocation constraint", &lowering.diagnostics)
            if let sets = fields.take("sets") {
                let constraint = lowering.colocationSet(sets, item, &fields, configuration.colocationSets?.count ?? 0)
                configuration.colocationSets = (configuration.colocationSets ?? []) + [constraint]
                return
            }
            if let apart = fields.take("apart") {
                let constraint = lowering.spread(apart, item, &fields, configuration.colocationSets?.count ?? 0)
                configuration.colocationSets = (configuration.colocationSets ?? []) + [constraint]
                return
            }
            let constraint = lowering.colocation(item, &fields, configuration.colocations)
            configuration.colocations.append(constraint)
        }
        each("order", .orders, &reader) { lowering, item, _ in
            var fields = MappingReader(item, "an order constraint", &lowering.diagnostics)
            if let sets = fields.take("sets") {
                let constraint = lowering.orderSet(sets, item, &fields, configuration.orderSets?.count ?? 0)
                configuration.orderSets = (configuration.orderSets ?? []) + [constraint]
            } else {
                let order = lowering.order(item, &fields, configuration.orders?.count ?? 0)
                configuration.orders = (configuration.orders ?? []) + [order]
            }
        }
        reader.finish("\"constraints\"", &diagnostics)
    }

    private mutating func colocation(
        _ item: SyntaxNode,
        _ fields: inout MappingReader,
        _ known: [ColocationConstraint]
    ) -> ColocationConstraint {
        let index = known.count
        let what = "the colocation constraint"
        places.note(item.position, .colocations, index)
        let resource = reference("resource", .colocations, index, &fields, what)
        let with = reference("with", .colocations, index, &fields, what)
        let score = score(.colocations, index, &fields)
        let role = optionalText("role", &fields).flatMap { text in
            attempt(at: text.at) { () throws(WordProblem) in try Values.constraintRole("role", text.text) }
        }
        let withRole = optionalText("with-role", &fields).flatMap { text in
            attempt(at: text.at) { () throws(WordProblem) in try Values.followedRole("with-role", text.text) }
        }
        let influence = optionalText("influence", &fields).flatMap { text in
            attempt(at: text.at) { () throws(WordProblem) in try Values.boolean("influence", text.text) }
        }
        let usual = "colocation-\(resource)-\(with)-\(score)"
        // Two may differ in their role alone.
        let isTaken = known.contains { $0.id == usual && ($0.role, $0.withRole) != (role, withRole) }
        let id = optionalText("id", &fields)?.text ?? (isTaken ? "\(usual)-2" : usual)
        fields.finish(what, &diagnostics)
        var constraint = ColocationConstraint(id: id, resource: resource, with: with, score: score)
        (constraint.role, constraint.withRole, constraint.influence) = (role, withRole, influence)
        return constraint
    }

    private mutating func order(
        _ item: SyntaxNode,
        _ fields: inout MappingReader,
        _ index: Int
    ) -> OrderConstraint {
        let what = "the order constraint"
        places.note(item.position, .orders, index)
        let first = reference("first", .orders, index, &fields, what)
        let then = reference("then", .orders, index, &fields, what)
        var order = OrderConstraint(id: "", first: first, then: then)
        order.firstAction = action("first-action", index, &fields)
        order.thenAction = action("then-action", index, &fields)
        (order.kind, order.symmetrical) = orderOptions(.orders, index, &fields)
        if let text = optionalText("require-all", &fields) {
            places.note(text.at, .orders, index, field: "require-all")
            let value = attempt(at: text.at) { () throws(WordProblem) in try Values.boolean("require-all", text.text) }
            if value == false { order.requireAll = false }
        }
        order.id = optionalText("id", &fields)?.text ?? order.usualID
        fields.finish(what, &diagnostics)
        return order
    }

    /// What an order is about at one of its ends; a start where nothing is said.
    private mutating func action(_ key: String, _ index: Int, _ fields: inout MappingReader) -> OrderAction {
        guard let text = optionalText(key, &fields) else { return .start }
        places.note(text.at, .orders, index, field: key)
        return attempt(at: text.at) { () throws(WordProblem) in try OrderWords.action(text.text) } ?? .start
    }

    /// What an order says beside its resources.
    mutating func orderOptions(
        _ section: ConfigurationPlace.Section,
        _ index: Int,
        _ fields: inout MappingReader
    ) -> (kind: OrderKind, isSymmetrical: Bool) {
        var kind = OrderKind.mandatory
        if let text = optionalText("kind", &fields) {
            places.note(text.at, section, index, field: "kind")
            kind = attempt(at: text.at) { () throws(WordProblem) in try Values.orderKind(text.text) } ?? kind
        }
        var isSymmetrical = true
        if let text = optionalText("symmetrical", &fields) {
            places.note(text.at, section, index, field: "symmetrical")
            let value = attempt(at: text.at) { () throws(WordProblem) in try Values.boolean("symmetrical", text.text) }
            isSymmetrical = value ?? true
        }
        return (kind, isSymmetrical)
    }

    mutating func reference(
        _ key: String,
        _ section: ConfigurationPlace.Section,
        _ index: Int,
        _ reader: inout MappingReader,
        _ what: String
    ) -> String {
        guard let text = requiredText(key, &reader, what, example: "\(key): NAME") else { return "" }
        places.note(text.position, section, index, field: key)
        return text.text
    }

    private mutating func locationRule(
        _ expression: (text: String, at: SourcePosition),
        _ item: SyntaxNode,
        _ fields: inout MappingReader,
        _ index: Int
    ) -> LocationRule {
        let what = "the location constraint"
        places.note(item.position, .locationRules, index)
        places.note(expression.at, .locationRules, index, field: "rule")
        let rule = attempt(at: expression.at) { () throws(WordProblem) in try Values.rule(expression.text) }
        let resource = reference("resource", .locationRules, index, &fields, what)
        let attribute = optionalText("score-attribute", &fields)
        let score = attribute == nil ? score(.locationRules, index, &fields) : Score(0)
        let id = optionalText("id", &fields)
        let role = optionalText("role", &fields)
        let discovery = optionalText("resource-discovery", &fields)
        fields.finish(what, &diagnostics)
        var constraint = LocationRule(
            id: id?.text ?? "location-\(resource)-rule-\(index + 1)",
            resource: resource,
            rule: rule ?? .constant(false),
            score: score,
            scoreAttribute: attribute?.text
        )
        if let role {
            constraint.role = attempt(at: role.at) { () throws(WordProblem) in
                try Values.constraintRole("role", role.text)
            }
        }
        if let discovery {
            constraint.discovery =
                attempt(at: discovery.at) { () throws(WordProblem) in try Values.discovery(discovery.text) } ?? nil
        }
        return constraint
    }

    /// As in pcs, a constraint without a score is mandatory.
    mutating func score(
        _ section: ConfigurationPlace.Section,
        _ index: Int,
        _ reader: inout MappingReader
    ) -> Score {
        guard let text = optionalText("score", &reader) else { return .infinity }
        places.note(text.at, section, index, field: "score")
        return attempt(at: text.at) { () throws(WordProblem) in try Values.score("score", text.text) } ?? .infinity
    }
}
