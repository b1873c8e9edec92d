import ClusterModel
import Primitives

/// What a resource has to do with others, and these with more, as a tree in the form of `pcs resource relations`.
struct RelationTree {
    /// A resource or a group, or how it relates to others.
    private struct Element {
        var title: String
        var details: [String] = []
        /// The element above it; nil for the root.
        var parent: Int?
        var members: [Int] = []
    }

    private struct Relation {
        var title: String
        var detail: String?
        var members: [ResourceName]
    }

    private var elements: [Element]

    init(of name: ResourceName, in configuration: ClusterConfiguration) {
        elements = [Element(title: name)]
        var seen: Set<ResourceName> = [name]
        // Width first, so that each resource stands where the way to it is shortest.
        var open = [0]
        var next = 0
        while next < open.count {
            let place = open[next]
            next += 1
            let above = ancestors(of: place)
            for relation in Self.relations(of: elements[place].title, in: configuration) {
                let members = relation.members.filter { !above.contains($0) }
                if members.isEmpty { continue }
                let details = relation.detail.map { [$0] } ?? []
                let link = add(Element(title: relation.title, details: details, parent: place))
                for member in members {
                    let isNew = seen.insert(member).inserted
                    let child = add(Element(title: member + (isNew ? "" : " [displayed elsewhere]"), parent: link))
                    if isNew { open.append(child) }
                }
            }
        }
    }

    private mutating func add(_ element: Element) -> Int {
        elements.append(element)
        if let parent = element.parent { elements[parent].members.append(elements.count - 1) }
        return elements.count - 1
    }

    /// The titles from an element up to the root.
    private func ancestors(of place: Int) -> Set<String> {
        var titles: Set<String> = []
        var place: Int? = place
        while let present = place {
            titles.insert(elements[present].title)
            place = elements[present].parent
        }
        return titles
    }

    private static func relations(of name: ResourceName, in configuration: ClusterConfiguration) -> [Relation] {
        var relations: [Relation] = []
        if let group = configuration.group(with: name) {
            relations.append(Relation(title: "outer resource", members: [group.name]))
        }
        if let group = configuration.groups?.first(where: { $0.name == name }) {
            let detail = "members: \(group.resources.joined(separator: " "))"
            relations.append(Relation(title: "inner resource(s)", detail: detail, members: group.resources))
        }
        for constraint in configuration.statedColocations where [constraint.resource, constraint.with].contains(name) {
            let other = constraint.resource == name ? constraint.with : constraint.resource
            relations.append(Relation(title: "colocation", detail: text(constraint), members: [other]))
        }
        for order in configuration.allOrders where (order.firsts + [order.then]).contains(name) {
            let others = order.then == name ? order.firsts : [order.then]
            relations.append(Relation(title: "order", detail: ConfigurationText.text(order), members: others))
        }
        return relations
    }

    /// What must run with another one starts after it, too.
    private static func text(_ constraint: ColocationConstraint) -> String {
        let (one, other) = (constraint.followerText, constraint.primaryText)
        if constraint.score == .infinity { return "\(one) runs with \(other), and starts after it" }
        if constraint.score == .minusInfinity { return "\(one) runs apart from \(other)" }
        let wish = constraint.score < Score(0) ? "apart from" : "with"
        return "\(one) prefers to run \(wish) \(other) (score:\(constraint.score))"
    }

    /// The tree, a line for each element and detail.
    var text: String { ([elements[0].title] + lines(below: 0, margin: "")).joined(separator: "\n") }

    private func lines(below place: Int, margin: String) -> [String] {
        let members = elements[place].members
        var lines = elements[place].details.map { "\(margin)|  \($0)" }
        for member in members {
            let isLast = member == members.last
            lines.append("\(margin)\(isLast ? "`- " : "|- ")\(elements[member].title)")
            lines += self.lines(below: member, margin: margin + (isLast ? "   " : "|  "))
        }
        return lines
    }
}
