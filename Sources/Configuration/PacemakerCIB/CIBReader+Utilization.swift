import ClusterModel
import Placement
import XML

extension CIBReader {
    /// Reads how much room nodes have and resources need, where that counts.
    mutating func readUtilization() {
        input.strategy =
            properties["placement-strategy"].flatMap { PlacementStrategy(rawValue: $0.lowercased()) } ?? .default
        guard input.strategy != .default else { return }
        func values(_ element: XMLElement) -> [String: Int] {
            Options(element.children("utilization"), areNodes: true).values.compactMapValues { Int32($0).map(Int.init) }
        }
        let needs = details.map { values($0.element) }
        let elements = configuration.child("nodes")?.children("node") ?? []
        let names = Set((needs + elements.map(values)).flatMap(\.keys)).sorted()
        input.roomNames = names
        for (resource, needed) in needs.enumerated() {
            input.resources[resource].room = names.map { needed[$0] ?? 0 }
        }
        for element in elements {
            guard let node = (element.attributes["uname"] ?? element.attributes["id"]).flatMap({ nodePositions[$0] })
            else { continue }
            let room = values(element)
            input.nodes[node].room = names.map { room[$0] ?? 0 }
        }
    }
}
