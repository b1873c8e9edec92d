import XML

extension AgentInterface {
    /// What `metadata` prints, after the schema that fence-agents brings (`metadata.rng`).
    public var metadata: String {
        let head = [
            "<?xml version=\"1.0\" ?>",
            "<resource-agent name=\"\(XMLText.escaped(name))\" shortdesc=\"\(XMLText.escaped(summary))\">",
            "<longdesc>\(XMLText.escaped(description))</longdesc>",
            "<vendor-url></vendor-url>",
            "<parameters>",
        ]
        let parameters = options.flatMap { option in
            let old = option.oldName.map { Self.lines(option, name: $0, attributes: " deprecated=\"1\"") } ?? []
            let note = option.oldName.map { " obsoletes=\"\($0)\"" } ?? ""
            return old + Self.lines(option, name: option.name, attributes: note)
        }
        let actions = actions.map { "<action name=\"\($0)\"\($0 == "on" ? " automatic=\"0\"" : "") />" }
        return (head + parameters + ["</parameters>", "<actions>"] + actions + ["</actions>", "</resource-agent>"])
            .joined(separator: "\n")
    }

    private static func lines(_ option: Option, name: String, attributes: String) -> [String] {
        let isRequired = option.isRequired && name == option.name
        let value = option.isFlag ? "" : "=[\(option.name)]"
        let short = option.letter.map { "-\($0), " } ?? ""
        let fallback = option.defaultValue.map { " default=\"\(XMLText.escaped($0))\"" } ?? ""
        let content: String
        switch option.kind {
        case .choice(let words):
            let choices = words.map { "<option value=\"\(XMLText.escaped($0))\" />" }.joined()
            content = "<content type=\"select\"\(fallback)>\(choices)</content>"
        case .string, .secret: content = "<content type=\"string\"\(fallback) />"
        case .integer: content = "<content type=\"integer\"\(fallback) />"
        case .second: content = "<content type=\"second\"\(fallback) />"
        case .boolean: content = "<content type=\"boolean\"\(fallback) />"
        }
        return [
            "<parameter name=\"\(name)\" unique=\"0\" required=\"\(isRequired ? 1 : 0)\"\(attributes)>",
            "<getopt mixed=\"\(short)\(option.flag)\(value)\" />", content,
            "<shortdesc lang=\"en\">\(XMLText.escaped(option.summary))</shortdesc>", "</parameter>",
        ]
    }
}
