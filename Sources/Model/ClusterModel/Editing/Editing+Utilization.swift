import Primitives

extension ClusterConfiguration {
    mutating func setUtilization(ofNode name: NodeName, _ values: [String: Int]) throws(EditError) {
        let at = try position(of: name, in: nodes)
        nodes[at].utilization = Self.changed(nodes[at].utilization, by: values)
    }

    /// Of a clone each copy needs that much.
    mutating func setUtilization(ofResource name: ResourceName, _ values: [String: Int]) throws(EditError) {
        let resource: ResourceName = uncloned(name)
        let at = try position(of: resource, in: resources)
        resources[at].utilization = Self.changed(resources[at].utilization, by: values)
    }

    private static func changed(_ present: [String: Int]?, by values: [String: Int]) -> [String: Int]? {
        let result = (present ?? [:]).merging(values) { _, new in new }.filter { $0.value != 0 }
        return result.isEmpty ? nil : result
    }
}
