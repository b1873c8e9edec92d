import ConfigurationSchema
import Primitives

extension ClusterConfiguration {
    func validateOrders(_ resourceNames: Set<ResourceName>, _ ids: inout Set<String>, _ findings: inout Findings) {
        var pairs = Set<[ResourceName]>()
        for (index, order) in (orders ?? []).enumerated() {
            let place = Self.place(order, index)
            findings.checkConstraintID(order.id, &ids, place.at("id"))
            findings.checkKnown(order.first, resourceNames, "resource", place.at("first"))
            findings.checkKnown(order.then, resourceNames, "resource", place.at("then"))
            if order.first == order.then { findings.add(place, "it orders \(order.first) after itself") }
            for (name, role, field) in [(order.first, order.firstRole, "first"), (order.then, order.thenRole, "then")]
            where role == .promoted && clone(of: name)?.promoted == nil {
                findings.add(place.at(field), "\(name) is not promotable", remedy: "haven resource promotable \(name)")
            }
            if !pairs.insert(order.asWritten.normalized.steps).inserted {
                findings.add(
                    place,
                    "another constraint already orders \(order.first) and \(order.then)",
                    remedy: "delete one of them"
                )
            }
            if order.kind == .serialize, !order.symmetrical {
                let remedy = "remove symmetrical"
                findings.add(place.at("symmetrical"), "a Serialize order has no direction", remedy: remedy)
            }
            if order.requireAll != nil, order.kind == .serialize || !order.isAboutStarts {
                let text: String =
                    "require-all=false applies only to the actions start and promote, and not to Serialize"
                findings.add(place.at("require-all"), text, remedy: "remove require-all")
            }
        }
        for circle in StartSequence(self)?.circles ?? [] {
            let order = allOrders[circle.index]
            let path =
                order.isAboutStarts
                ? (circle.path + [order.then]).joined(separator: " before ")
                : (circle.path.reversed() + [order.then]).joined(separator: " stops before ")
            let hint: String =
                order.isAboutStarts
                ? "a colocated resource also starts after its primary"
                : "groups and symmetrical orders also stop in reverse"
            findings.add(
                placeOfOrder(circle.index),
                "it creates a cycle: \(path)",
                remedy: "delete one of them; \(hint)"
            )
        }
    }

    /// The constraint that one of all orders comes from.
    private func placeOfOrder(_ index: Int) -> ConfigurationPlace {
        if let orders, index < orders.count { return Self.place(orders[index], index) }
        let name = allOrders[index].id
        return Self.place(.orderSets, name, orderSets?.firstIndex { $0.id == name } ?? 0)
    }

    private static func place(_ order: OrderConstraint, _ index: Int) -> ConfigurationPlace {
        ConfigurationPlace(.orders, index: index, label: "order constraint \"\(order.id)\"")
    }
}
