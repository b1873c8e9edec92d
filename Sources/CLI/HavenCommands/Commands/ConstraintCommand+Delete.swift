import AdminAPI
import ArgumentParser
import ClusterModel
import Primitives
import ReplicatedState

extension ConstraintCommand {
    /// `constraint delete`, also below `location`.
    struct Delete: AgentCommand {
        static let configuration: CommandConfiguration = CommandConfiguration(
            abstract: "Delete constraints by id.",
            aliases: ["remove"]
        )

        @Argument(help: "The constraint ids, as haven constraint config shows them.")
        var ids: [String]

        @OptionGroup var script: DeleteOptions

        func run(_ session: Session) throws(CommandFailure) { try ConstraintCommand.delete(ids, session) }
    }

    /// Deletes constraints by their own ids or by those that pcs generates.
    fileprivate static func delete(_ ids: [String], _ session: Session) throws(CommandFailure) {
        let configuration: ClusterConfiguration = try session.configuration().0
        let index: ConstraintIndex = ConstraintIndex(configuration)
        for id in ids {
            if let known: String = index.resolve(id) {
                try session.edit(.deleteConstraint(id: known))
            } else if let requests: [AdminRequest] = clearing(id, in: configuration, session) {
                for request in requests { try session.carryOut(request) }
            } else if let device: FenceDevice = configuration.fenceDevices.first(where: { isLocation(id, of: $0) }) {
                session.note(["fence device \(device.name) has no location constraints, so there is nothing to delete"])
            } else {
                try session.edit(.deleteConstraint(id: id))
            }
        }
    }

    private static func isLocation(_ id: String, of device: FenceDevice) -> Bool {
        id.hasPrefix("location-\(device.name)-")
    }

    /// In Pacemaker a move or a ban is a constraint named `cli-prefer-RESOURCE` or `cli-ban-RESOURCE-on-NODE`.
    private static func clearing(
        _ id: String,
        in configuration: ClusterConfiguration,
        _ session: Session
    ) -> [AdminRequest]? {
        for name in configuration.allResourceNames {
            if id == "cli-prefer-\(name)" {
                let orders: [ResourceView.Order] = ((try? session.status().resources(named: name)) ?? []).flatMap {
                    $0.orders ?? []
                }
                guard orders.contains(where: { $0.kind == .ban }) else { return [.clear(resource: name)] }
                return orders.filter { $0.kind == .prefer }.map { .clearOnNode(resource: name, node: $0.node) }
            }
            if let node: Node = configuration.nodes.first(where: { id == "cli-ban-\(name)-on-\($0.name)" }) {
                return [.clearOnNode(resource: name, node: node.name)]
            }
        }
        return nil
    }

    /// Whether the arguments of a delete are resources; an id wins over a resource of the same name.
    fileprivate static func areResources(_ words: [String], in configuration: ClusterConfiguration) -> Bool {
        let ids: Set<String> = Set(ConstraintIndex(configuration).entries.map(\.id))
        return words.allSatisfy { !ids.contains($0) && configuration.allResourceNames.contains($0) }
    }
}

extension ConstraintCommand.Colocation {
    /// `constraint colocation delete`.
    struct Delete: AgentCommand {
        static let configuration: CommandConfiguration = CommandConfiguration(
            abstract: "Delete constraints by id, or the colocations between two resources.",
            aliases: ["remove"]
        )

        @Argument(help: "The constraint ids, or two resources.")
        var ids: [String]

        @OptionGroup var script: DeleteOptions

        func run(_ session: Session) throws(CommandFailure) {
            let configuration: ClusterConfiguration = try session.configuration().0
            let names: [String] = ids.count == 3 && ids[1] == "with" ? [ids[0], ids[2]] : ids
            guard names.count == 2, ConstraintCommand.areResources(names, in: configuration) else {
                return try ConstraintCommand.delete(ids, session)
            }
            let index: ConstraintIndex = ConstraintIndex(configuration)
            let others: Set<String> = Set(index.entries(naming: names[1]).map(\.id))
            let found: [ConstraintIndex.Entry] = index.entries(naming: names[0])
                .filter { $0.kind == .colocation && !$0.hasSets && others.contains($0.id) }
            if found.isEmpty {
                throw CommandFailure.missing(
                    "there is no colocation between \(names[0]) and \(names[1]); see haven constraint ref \(names[0])"
                )
            }
            try session.edit(together: index.narrowing(found, to: names).map { .deleteConstraint(id: $0.id) })
        }
    }
}

extension ConstraintCommand.Order {
    /// `constraint order delete`.
    struct Delete: AgentCommand {
        static let configuration: CommandConfiguration = CommandConfiguration(
            abstract: "Delete constraints by id, or remove resources from all order constraints.",
            aliases: ["remove"]
        )

        @Argument(help: "The constraint ids, or the resources.")
        var ids: [String]

        @OptionGroup var script: DeleteOptions

        func run(_ session: Session) throws(CommandFailure) {
            let configuration: ClusterConfiguration = try session.configuration().0
            if ids.count > 2, ids.contains("then") {
                let remedy: String = "haven constraint order config shows the ids"
                throw CommandFailure(.usage, "expected ids, or resources to remove from all their orders; \(remedy)")
            }
            guard ConstraintCommand.areResources(ids, in: configuration) else {
                return try ConstraintCommand.delete(ids, session)
            }
            let edits: [ConfigurationEdit] = removals(from: configuration)
            if edits.isEmpty {
                throw CommandFailure.missing("no order constraint names \(ids.joined(separator: " or "))")
            }
            try session.edit(together: edits)
        }

        private func removals(from configuration: ClusterConfiguration) -> [ConfigurationEdit] {
            let index: ConstraintIndex = ConstraintIndex(configuration)
            let found: [String] = ids.flatMap { name in
                index.narrowing(index.entries(naming: name).filter { $0.kind == .order }, to: [name]).map(\.id)
            }
            let names: Set<ResourceName> = Set(ids.flatMap(configuration.members) + ids.map(configuration.groupName))
            var edits: [ConfigurationEdit] = (configuration.orders ?? []).map(\.id).filter(found.contains)
                .map { .deleteConstraint(id: $0) }
            for order in configuration.orderSets ?? [] where found.contains(order.id) {
                var rest: OrderSet = names.isDisjoint(with: order.subjects) ? order.onMembers : order.asWritten
                for index in rest.sets.indices { rest.sets[index].resources.removeAll(where: names.contains) }
                rest.sets.removeAll(where: \.resources.isEmpty)
                edits += [.deleteConstraint(id: order.id)] + (rest.orders.isEmpty ? [] : [.addOrderSet(rest)])
            }
            return edits
        }
    }
}
