import ConfigurationSchema

extension Findings {
    /// How much room a node has, or a resource needs.
    mutating func checkUtilization(_ utilization: [String: Int]?, _ place: ConfigurationPlace) {
        guard let utilization else { return }
        checkCount(utilization.count, ConfigurationLimits.kindsOfRoom, place)
        for (name, value) in utilization.sorted(by: { $0.key < $1.key }) {
            if let violation = AttributeRule.violation(name: name) { add(place, violation) }
            checkRange(value, ConfigurationLimits.room, "utilization \(name)", place)
        }
    }
}
