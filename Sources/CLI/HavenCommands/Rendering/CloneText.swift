import AdminAPI
import Primitives

/// Clones in `haven status`, as `pcs status` shows them.
enum CloneText {
    /// A clone's lines: the nodes of its copies by how those are, and a line for each of which there is more to tell.
    ///
    /// Of a cloned group all copies on a node are one: what does not go for all of them is told of each.
    static func lines(_ clone: ResourceView.Copy, _ copies: [ResourceView]) -> [String] {
        let group = copies.first?.group
        let roles = copies.filter { $0.copy?.isRole == true }
        let isPromotable = !roles.isEmpty
        let kind = clone.number != nil ? " (unique)" : isPromotable ? " (promotable)" : ""
        var lines = ["  Clone Set: \(clone.clone) [\(group ?? clone.resource)]\(kind):"]
        if clone.number != nil { return lines + copies.map { "    " + StatusText.line($0) } }
        var homes: [(node: NodeName, parts: [ResourceView])] = []
        for copy in copies {
            guard let node = copy.copy?.home else { continue }
            if let at = homes.firstIndex(where: { $0.node == node }) {
                homes[at].parts.append(copy)
            } else {
                homes.append((node, [copy]))
            }
        }
        func list(_ title: String, where isMeant: (ResourceView) -> Bool) {
            let nodes = homes.filter { $0.parts.allSatisfy { isPlain($0) && isMeant($0) } }.map(\.node)
            homes.removeAll { nodes.contains($0.node) }
            if !nodes.isEmpty { lines.append("    \(title): [ \(nodes.joined(separator: " ")) ]") }
        }
        let promoted = roles.filter { $0.state == .started }.map(\.node)
        list("Promoted") { $0.state == .started && promoted.contains($0.node) }
        list(isPromotable ? "Unpromoted" : "Started") { $0.state == .started && !promoted.contains($0.node) }
        list("Stopped") { $0.state == .stopped && $0.enabled }
        list("Stopped (disabled)") { $0.state == .stopped && !$0.enabled }
        for home in homes {
            if let group { lines.append("    Resource group \(group):\(home.node):") }
            lines += home.parts.map { (group == nil ? "    " : "      ") + StatusText.line($0) }
        }
        return lines + roles.filter { !isPlain($0) }.map { "    " + StatusText.line($0) }
    }

    /// Whether its state says all about a copy.
    private static func isPlain(_ copy: ResourceView) -> Bool {
        [.started, .stopped].contains(copy.state) && copy.reason.isEmpty && copy.managed
    }
}
