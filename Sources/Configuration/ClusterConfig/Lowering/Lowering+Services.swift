import ClusterModel
import ConfigurationSchema
import LoadBalancerModel
import Primitives

extension Lowering {
    mutating func resource(_ item: SyntaxNode, _ index: Int, _ properties: ClusterProperties) -> Resource? {
        var reader = MappingReader(item, "a resource", &diagnostics)
        let name = requiredText("name", &reader, "the resource", example: "name: VirtualIP")?.text ?? ""
        let what = "resource \"\(name)\""
        let agent = requiredText("agent", &reader, what, example: "agent: IPaddr2")
        let parameters = entries("parameters", &reader)
        let secrets: [SyntaxEntry] = entries("secrets", &reader)
        let operations = entries("operations", &reader)
        let meta = entries("meta", &reader)
        let inherited: [String] = reader.take("inherited")?.value.texts("\"inherited\"", &diagnostics).map(\.text) ?? []
        namedMeta.resources[name] = Set(meta.map { Resource.metaAttributes.canonicalName($0.key) })
        namedMeta.inherited[name] = Set(inherited)
        let utilization = utilization(.resources, index, &reader)
        reader.finish(what, &diagnostics)
        guard let agent else { return nil }
        places.note(agent.position, .resources, index, field: "agent")
        for entry in parameters { places.note(entry.value.position, .resources, index, field: entry.key) }

        var gathering = Gathering()
        let given: [Setting] = parameters.flatMap {
            agent.text == "process" && $0.key == "command" ? command($0) : settings([$0])
        }
        let read = ResourceWords.read(name: name, agent: agent.text, parameters: given, &gathering)
        var known = positions(parameters)
        known["agent"] = agent.position
        add(gathering.problems, at: known, else: reader.position)
        guard var resource = read else { return nil }
        resource.utilization = utilization
        resource.operations = properties.defaultOperations(of: resource.kind)
        for entry in secrets { lower(secret: entry, &resource) }
        for entry in operations { lower(operation: entry, &resource, index) }
        for entry in meta {
            guard let setting: Setting = settings([entry], of: Resource.metaAttributes).first else { continue }
            switch Resource.metaAttributes.canonicalName(entry.key) {
            case "target-role": namedState.insert(.targetRole(resource: name))
            case "is-managed": namedState.insert(.managed(resource: name))
            default: break
            }
            attempt(at: entry.value.position) { () throws(WordProblem) in
                try Resource.metaAttributes.apply(setting, to: &resource, bare: .seconds)
            }
        }
        return resource
    }

    /// A parameter that is masked until `ClusterDocument.resolved` fetches it.
    private mutating func lower(secret entry: SyntaxEntry, _ resource: inout Resource) {
        if resource[secret: entry.key] != nil {
            let text: String = "\"\(entry.key)\" is in both \"parameters\" and \"secrets\""
            return diagnostics.append(Diagnostic(entry.keyPosition, text, remedy: "remove one of the two"))
        }
        resource[secret: entry.key] = Secret.masked.exposed
        guard resource[secret: entry.key] != nil else {
            let remedy: String = "only parameters of an OCF agent and env.NAME of a process can"
            return diagnostics.append(
                Diagnostic(entry.keyPosition, "\"\(entry.key)\" cannot be a secret", remedy: remedy)
            )
        }
        noteSecret(entry, owner: resource.secretOwner, name: entry.key)
    }

    /// The entries of a mapping under a key; none where there is no such key.
    mutating func entries(_ key: String, _ reader: inout MappingReader) -> [SyntaxEntry] {
        guard let entry = reader.take(key) else { return [] }
        var fields = MappingReader(entry.value, "\"\(key)\"", &diagnostics)
        return fields.takeRest()
    }

    /// An operation is a mapping, or a list of them: one monitor for each role.
    private mutating func lower(operation entry: SyntaxEntry, _ resource: inout Resource, _ index: Int) {
        guard entry.key == "monitor", case .sequence(let items) = entry.value.content else {
            return lower(entry.value, of: entry, &resource, index)
        }
        for item in items { lower(item, of: entry, &resource, index) }
    }

    private mutating func lower(_ node: SyntaxNode, of entry: SyntaxEntry, _ resource: inout Resource, _ index: Int) {
        var reader = MappingReader(node, "operation \"\(entry.key)\"", &diagnostics)
        let fields = reader.takeRest()
        if fields.isEmpty {
            attempt(at: entry.keyPosition) { () throws(WordProblem) in
                try ResourceWords.set(operation: entry.key, [], of: &resource, .seconds)
            }
        }
        let all: [Setting] = settings(fields)
        let role: [Setting] = entry.key == "monitor" ? all.filter { $0.name == "role" } : []
        let position: SourcePosition = fields.first { $0.key == "role" }?.value.position ?? entry.keyPosition
        let operation: String? = attempt(at: position) { () throws(WordProblem) in
            role.isEmpty ? entry.key : try ResourceWords.monitorName(role)
        }
        guard let operation else { return }
        operationSettings[resource.name, default: []].append((entry.key, all))
        for setting in all {
            guard let field: SyntaxEntry = fields.first(where: { $0.key == setting.name }) else { continue }
            let name: String = "\(operation.split(separator: " ").joined(separator: "-"))-\(field.key)"
            places.note(field.value.position, .resources, index, field: name)
            attempt(at: field.value.position) { () throws(WordProblem) in
                try ResourceWords.set(operation: entry.key, role + [setting], of: &resource, .seconds)
            }
        }
    }

    mutating func listener(_ item: SyntaxNode, _ index: Int, isPool: Bool) -> Listener {
        let noun: String = isPool ? "pool" : "listener"
        var reader = MappingReader(item, "a \(noun)", &diagnostics)
        let name = requiredText("name", &reader, "the \(noun)", example: "name: horizon")?.text ?? ""
        let servers = reader.take("servers")
        let key: Secret? = secretValues == nil ? nil : reader.take(Self.cookieKey).flatMap { secretValue($0.value) }
        let options = reader.takeRest()
        for entry in options { places.note(entry.value.position, .listeners, index, field: entry.key) }
        for entry in options { noteRules(entry, index) }
        var gathering = Gathering()
        let given: [Setting] = settings(options, of: Listener.options)
        var listener = ListenerWords.read(
            name: name,
            isPool: isPool,
            settings: given,
            bare: .refused,
            context: binds,
            &gathering
        )
        listener.cookie?.dynamicKey = key
        let defaults: ServerDefaults = ServerDefaults(of: listener)
        add(gathering.problems, at: positions(options), else: reader.position)
        for (position, server) in (servers?.value.items("\"servers\"", &diagnostics) ?? []).enumerated() {
            places.note(server.position, .listeners, index, server: position)
            if let server = self.server(server, of: name, defaults) { listener.servers.append(server) }
        }
        return listener
    }
}
