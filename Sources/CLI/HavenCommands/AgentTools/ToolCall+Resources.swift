import AdminAPI
import ClusterModel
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
        let known = configuration.clones?.first { $0.name == name }?.resource ?? name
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

    private func named(_ options: ToolOptions) throws(ToolFailure) -> ResourceName {
        guard let name = options.value("resource") ?? resource, !name.isEmpty else {
            throw ToolFailure(.usage, "Must supply a resource id with -r")
        }
        return name
    }
}
