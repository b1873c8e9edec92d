import ClusterModel
import ConfigurationSchema

extension Lowering {
    mutating func attachment<Attachment: ResourceAttachment>(_ item: SyntaxNode, _ index: Int) -> Attachment {
        let noun: String = Attachment.noun.rawValue
        var reader: MappingReader = MappingReader(item, "a \(noun)", &diagnostics)
        let name: String = requiredText("name", &reader, "the \(noun)", example: "name: api")?.text ?? ""
        var result: Attachment = Attachment(name: name, resources: [])
        for entry in reader.takeRest() {
            places.note(
                entry.keyPosition,
                Attachment.section,
                index,
                field: Attachment.options.canonicalName(entry.key)
            )
            let isCommand: Bool = Attachment.options[entry.key]?.values == OptionType<[String]>.command.values
            for setting in isCommand ? command(entry) : settings([entry], of: Attachment.options) {
                attempt(at: entry.keyPosition) { () throws(WordProblem) in try result.apply(setting) }
            }
        }
        return result
    }
}
