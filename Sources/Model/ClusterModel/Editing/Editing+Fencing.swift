import Primitives

extension ClusterConfiguration {
    /// A device that was found to lie counts again once an operator enables it.
    mutating func setFenceDevices(_ names: [String], _ enabled: Bool) throws(EditError) {
        for name in names {
            fenceDevices[try position(of: name, in: fenceDevices)].disabled = enabled ? nil : .byOperator
        }
    }

    mutating func addFencingLevel(_ level: FencingLevel) throws(EditError) {
        let levels = fencingLevels ?? []
        if levels.contains(where: { $0.node == level.node && $0.number == level.number }) {
            throw .levelExists(level.node, level.number)
        }
        fencingLevels = (levels + [level]).sorted { ($0.node, $0.number) < ($1.node, $1.number) }
    }

    mutating func removeFencingLevels(of node: NodeName?, _ number: Int?) throws(EditError) {
        let before = fencingLevels?.count ?? 0
        fencingLevels.orEmpty.removeAll { (node == nil || $0.node == node) && (number == nil || $0.number == number) }
        if fencingLevels?.count ?? 0 == before { throw .noLevel(node, number) }
    }
}
