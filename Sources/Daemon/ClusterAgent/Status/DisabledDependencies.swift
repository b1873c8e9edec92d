import ClusterModel
import Primitives

/// The enabled resources that cannot run because a mandatory constraint or a group ties them to a disabled one.
struct DisabledDependencies {
    private var causes: [ResourceName: ResourceName] = [:]

    init(_ configuration: ClusterConfiguration) {
        var queue: [ResourceName] = configuration.resources.filter { !$0.enabled }.map(\.name)
        if queue.isEmpty { return }
        let dependents: [ResourceName: [ResourceName]] = Self.dependents(in: configuration)
        var seen: Set<ResourceName> = Set(queue)
        while let primary: ResourceName = queue.popLast() {
            for dependent in dependents[primary] ?? [] where seen.insert(dependent).inserted {
                causes[dependent] = causes[primary] ?? primary
                queue.append(dependent)
            }
        }
    }

    /// The disabled resource at the start of the chain; nil if there is none.
    func cause(for resource: ResourceName) -> ResourceName? { causes[resource] }

    private static func dependents(in configuration: ClusterConfiguration) -> [ResourceName: [ResourceName]] {
        var members: [ResourceName: [ResourceName]] = [:]
        var result: [ResourceName: [ResourceName]] = [:]
        for group in configuration.groups ?? [] {
            members[group.name] = group.resources
            let chain: [ResourceName] = configuration.chain(of: group)
            for (first, next) in zip(chain, chain.dropFirst()) {
                result[first, default: []].append(next)
            }
        }
        for clone in configuration.clones ?? [] { members[clone.name] = members[clone.resource] ?? [clone.resource] }
        func add(_ dependent: ResourceName, on primary: ResourceName) {
            for name in members[primary] ?? [primary] { result[name, default: []] += members[dependent] ?? [dependent] }
        }
        for colocation in configuration.statedColocations where colocation.score == .infinity {
            add(colocation.resource, on: colocation.with)
        }
        for order in configuration.mandatoryStartOrders where order.firsts.count == 1 {
            add(order.then, on: order.first)
        }
        return result
    }
}
