/// A piece of a CIB.
struct Element: Hashable, Sendable {
    var name: String
    var attributes: [String: String]
    var children: [Element] = []

    init(_ name: String, _ attributes: [String: String] = [:], _ children: [Element] = []) {
        (self.name, self.attributes, self.children) = (name, attributes, children)
    }

    /// A set of names and values such as `meta_attributes`; nil if there are none.
    init?(_ name: String, id: String, pairs: [String: String]) {
        guard !pairs.isEmpty else { return nil }
        self.init(
            name,
            ["id": id],
            pairs.sorted { $0.key < $1.key }.map {
                Element("nvpair", ["id": "\(id)-\($0.key)", "name": $0.key, "value": $0.value])
            }
        )
    }

    /// As XML.
    var text: String {
        let head = "<" + name + attributes.sorted { $0.key < $1.key }.map { " \($0.key)=\"\($0.value)\"" }.joined()
        return children.isEmpty ? head + "/>" : head + ">" + children.map(\.text).joined() + "</\(name)>"
    }

    /// For people, without what only programs need.
    var summary: String {
        let words = attributes.filter { $0.key != "id" || name == "resource_ref" }.sorted { $0.key < $1.key }
            .map { "\($0.key)=\($0.value)" }
        let inside = children.isEmpty ? [] : ["(" + children.map(\.summary).joined(separator: ", ") + ")"]
        return ([name] + words + inside).joined(separator: " ")
    }
}
