import ConfigurationSchema
import Primitives

extension ClusterConfiguration {
    func validateGroups(_ findings: inout Findings) {
        guard let groups else { return }
        let resourceNames = Set(resources.map(\.name))
        var names = Set<ResourceName>()
        var owners: [ResourceName: ResourceName] = [:]
        for (index, group) in groups.enumerated() {
            let place = Self.place(group, index)
            findings.checkName(group.name, place.at("name"))
            findings.checkUnique(group.name, &names, place.at("name"))
            if resourceNames.contains(group.name) {
                findings.add(place.at("name"), "a resource already has that name", remedy: "choose another name")
            }
            if group.resources.isEmpty { findings.add(place.at("resources"), "it has no member") }
            for (name, value) in (group.meta ?? [:]).sorted(by: { $0.key < $1.key }) {
                do throws(WordProblem) {
                    _ = try GroupMeta.canonical(name, value)
                } catch {
                    findings.add(place.at("meta"), error.text, remedy: error.remedy)
                }
            }
            for member in group.resources {
                findings.checkKnown(member, resourceNames, "resource", place.at("resources"))
                guard let other = owners.updateValue(group.name, forKey: member) else { continue }
                let text = other == group.name ? "\(member) is listed twice" : "\(member) is also in group \"\(other)\""
                findings.add(place.at("resources"), text)
            }
        }
    }

    static func place(_ group: ResourceGroup, _ index: Int) -> ConfigurationPlace {
        ConfigurationPlace(.groups, index: index, label: "group \"\(group.name)\"")
    }
}
