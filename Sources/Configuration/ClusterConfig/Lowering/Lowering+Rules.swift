import ClusterModel
import ConfigurationSchema
import LoadBalancerModel
import Primitives
import RuleLanguage

/// The parts of a cluster file that belong to rules.
extension Lowering {
    /// Notes the line of each rule in a sequence, for the errors of validation.
    mutating func noteRules(_ entry: SyntaxEntry, _ index: Int) {
        guard let list: RuleList = RuleList(rawValue: entry.key), case .sequence(let items) = entry.value.content
        else { return }
        var count: Int = 0
        for item in items {
            guard case .scalar(let text) = item.content else { continue }
            for line in RuleListText.lines(ofBlock: text)
            where list != .tcpRequest || !line.hasPrefix("inspect-delay") {
                places.note(item.position, .listeners, index, field: entry.key, item: count)
                count += 1
            }
        }
    }

    mutating func ruleFile(_ item: SyntaxNode) -> RuleFile {
        var reader: MappingReader = MappingReader(item, "a file", &diagnostics)
        let path: String = requiredText("path", &reader, "the file", example: "path: /etc/haven/hosts.map")?.text ?? ""
        let content: String? = requiredText("content", &reader, "file \(path)", example: "content: |")?.text
        reader.finish("file \(path)", &diagnostics)
        return RuleFile(path: path, content: content ?? "")
    }

    mutating func userList(_ item: SyntaxNode, _ index: Int) -> UserList {
        var reader: MappingReader = MappingReader(item, "a user list", &diagnostics)
        let name: String = requiredText("name", &reader, "the user list", example: "name: admins")?.text ?? ""
        var list: UserList = UserList(name: name, users: [])
        for entry in reader.take("users")?.value.items("\"users\"", &diagnostics) ?? [] {
            places.note(entry.position, .userLists, index, field: "users", item: list.users.count)
            list.users.append(user(entry, owner: list.secretOwner))
        }
        reader.finish("user list \"\(name)\"", &diagnostics)
        return list
    }

    /// A user with a masked password, whose source is noted in `secrets`.
    private mutating func user(_ item: SyntaxNode, owner: String) -> UserList.User {
        var reader: MappingReader = MappingReader(item, "a user", &diagnostics)
        let name: String = requiredText("name", &reader, "the user", example: "name: alice")?.text ?? ""
        let passwords: [SyntaxEntry] = ["password", "insecure-password"].compactMap { reader.take($0) }
        let groups: [String] = reader.take("groups")?.value.texts("\"groups\"", &diagnostics).map(\.text) ?? []
        reader.finish("user \"\(name)\"", &diagnostics)
        if passwords.count != 1 {
            let text: String = "user \"\(name)\" needs exactly one of \"password\" and \"insecure-password\""
            let remedy: String = "use password: \"@FILE\" for a file with a crypt(3) hash"
            diagnostics.append(Diagnostic(item.position, text, remedy: remedy))
        }
        for entry in passwords { noteSecret(entry, owner: owner, name: name) }
        let isHashed: Bool = passwords.first?.key == "password"
        return UserList.User(name: name, password: .masked, isHashed: isHashed, groups: groups)
    }
}
