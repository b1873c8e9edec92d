import AdminAPI
import ClusterConfig
import ClusterModel
import ConfigurationSchema
import Primitives

/// What `crm_resource` changes.
extension ToolCall {
    /// Keeps the resource whose agent calls, or the one that is named, from a node until an operator clears that.
    ///
    /// PostgreSQL's agent does so with a copy whose data are newer than those of the one that is to be promoted.
    func ban(_ options: ToolOptions) throws(ToolFailure) {
        let name = try named(options)
        let node = try node(options.value("node"), in: facts())
        _ = try ask(.ban(resource: name, node: node.name, for: nil))
        if !options.has("quiet") { session.print("\(name) is banned from \(node.name): haven resource clear \(name)") }
    }

    /// Tells, sets or takes back how much room a resource needs, as agents of virtual machines find it out.
    func utilization(_ options: ToolOptions) throws(ToolFailure) {
        let name = try named(options)
        let (configuration, _): (ClusterConfiguration, ConfigurationVersion) = try query(.configuration)
        let known: ResourceName = configuration.uncloned(name)
        guard let resource = configuration.resource(named: known) else {
            throw ToolFailure(.missing, "Resource '\(name)' not found")
        }
        guard let command = options.last(of: ["get", "set", "delete-parameter"]), let kind = options.value(command)
        else {
            throw tool.unsupported("--utilization without --get-parameter, --set-parameter and --delete-parameter")
        }
        if command == "get" {
            // crm_resource succeeds for a missing attribute.
            guard let value = resource.utilization?[kind] else {
                return session.printError("Attribute '\(kind)' not found for '\(name)'")
            }
            return session.print("\(value)")
        }
        let text = command == "set" ? options.value("value") ?? "" : "0"
        guard let value = Int(text), value >= 0 else {
            throw ToolFailure(.usage, "\(kind) cannot be \"\(text)\"; specify an integer with --parameter-value")
        }
        _ = try ask(.edit(.setResourceUtilization(resource: known, [kind: value]), expected: nil))
    }

    /// Prints a parameter of a resource, or with `--meta` a meta attribute of it or of its clone.
    func parameter(_ parameter: String, _ options: ToolOptions) throws(ToolFailure) {
        let name: ResourceName = try named(options)
        let isMeta: Bool = options.has("meta")
        // The environment also answers while a deleted resource is being stopped, and needs no request.
        let variable: String = "OCF_RESKEY_CRM_meta_" + parameter.map { $0 == "-" ? "_" : String($0) }.joined()
        if isMeta, name == resource, let value: String = session.host.environment[variable] {
            return session.print(value)
        }
        let (configuration, _): (ClusterConfiguration, ConfigurationVersion) = try query(.configuration)
        guard let found: Resource = configuration.resource(named: configuration.firstMember(of: name)) else {
            throw ToolFailure(.missing, "Resource '\(name)' not found")
        }
        var settings: [Setting] = ResourceWords.parameters(found.kind)
        if isMeta {
            let clone: [Setting]? = configuration.clone(of: found.name).map { ResourceClone.options.settings(of: $0) }
            settings = Resource.metaAttributes.settings(of: found) + (clone ?? [])
        }
        guard let value: String = settings.first(where: { $0.name == parameter })?.value else {
            // crm_resource succeeds for a missing attribute.
            return session.printError("Attribute '\(parameter)' not found for '\(name)'")
        }
        session.print(value)
    }

    private func named(_ options: ToolOptions) throws(ToolFailure) -> ResourceName {
        guard let name = options.value("resource") ?? resource, !name.isEmpty else {
            throw ToolFailure(.usage, "Must supply a resource id with -r")
        }
        return name
    }
}
