import ClusterModel
import ConfigurationSchema

/// Constraints about more than two resources.
extension Lowering {
    mutating func orderSet(
        _ entry: SyntaxEntry,
        _ item: SyntaxNode,
        _ fields: inout MappingReader,
        _ index: Int
    ) -> OrderSet {
        places.note(item.position, .orderSets, index)
        var result = OrderSet(id: "", sets: sets(entry, .orderSets, index))
        (result.kind, result.symmetrical) = orderOptions(.orderSets, index, &fields)
        result.id = optionalText("id", &fields)?.text ?? "order-set-\(index + 1)"
        fields.finish("the order constraint", &diagnostics)
        return result
    }

    mutating func colocationSet(
        _ entry: SyntaxEntry,
        _ item: SyntaxNode,
        _ fields: inout MappingReader,
        _ index: Int
    ) -> ColocationSet {
        places.note(item.position, .colocationSets, index)
        let sets = sets(entry, .colocationSets, index)
        let score = score(.colocationSets, index, &fields)
        let id = optionalText("id", &fields)?.text ?? "colocation-set-\(index + 1)"
        fields.finish("the colocation constraint", &diagnostics)
        return ColocationSet(id: id, sets: sets, score: score)
    }

    /// Resources of which every two are to be apart.
    mutating func spread(
        _ entry: SyntaxEntry,
        _ item: SyntaxNode,
        _ fields: inout MappingReader,
        _ index: Int
    ) -> ColocationSet {
        places.note(item.position, .colocationSets, index)
        places.note(entry.keyPosition, .colocationSets, index, field: "sets")
        let resources = entry.value.texts("\"apart\"", &diagnostics).map(\.text)
        var weight = Score.infinity
        if let text = optionalText("score", &fields) {
            places.note(text.at, .colocationSets, index, field: "score")
            weight = attempt(at: text.at) { () throws(WordProblem) in try SetWords.weight(text.text) } ?? weight
        }
        let id = optionalText("id", &fields)?.text ?? "apart-\(index + 1)"
        fields.finish("the colocation constraint", &diagnostics)
        return ColocationSet(id: id, apart: resources, weight: weight)
    }

    private mutating func sets(
        _ entry: SyntaxEntry,
        _ section: ConfigurationPlace.Section,
        _ index: Int
    ) -> [ResourceSet] {
        places.note(entry.keyPosition, section, index, field: "sets")
        var result: [ResourceSet] = []
        for item in entry.value.items("\"sets\"", &diagnostics) {
            result.append(set(item, ofOrder: section == .orderSets))
        }
        return result
    }

    /// A list of resources, or a mapping of `resources` to it and what else there is to say.
    private mutating func set(_ item: SyntaxNode, ofOrder isOrder: Bool) -> ResourceSet {
        guard case .mapping = item.content else { return ResourceSet(item.texts("a set", &diagnostics).map(\.text)) }
        var fields = MappingReader(item, "a set", &diagnostics)
        var result = ResourceSet([])
        if let entry = fields.take("resources") {
            result.resources = entry.value.texts("\"resources\"", &diagnostics).map(\.text)
        }
        for entry in fields.takeRest() {
            guard let text = entry.value.text("\"\(entry.key)\"", &diagnostics) else { continue }
            attempt(at: entry.value.position) { () throws(WordProblem) in
                try SetWords.set(Setting(name: entry.key, value: text), of: &result, ofOrder: isOrder)
            }
        }
        return result
    }
}
