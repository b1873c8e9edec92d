import ClusterModel
import ImportReport
import Primitives
import RuleLanguage

/// The `userlist` sections.
struct UserLists {
    private(set) var lists: [UserList] = []
    /// The header of each of `lists`.
    private(set) var headers: [Directive] = []

    init(_ sections: [Section], report: inout Report) {
        var names: Set<String> = []
        for section in sections where section.kind == .userlist {
            guard names.insert(section.name).inserted else {
                let reason: String = "HAProxy ignores a second user list of the same name"
                report.add(.warning, lines: section.lines, element: section.header.redaction.label, reason)
                continue
            }
            headers.append(section.header)
            lists.append(UserList(name: section.name, users: Self.users(of: section, report: &report)))
        }
    }

    private static func users(of section: Section, report: inout Report) -> [UserList.User] {
        var users: [UserList.User] = []
        var indices: [String: Int] = [:]
        for directive in section.directives where directive[0] != "group" {
            guard directive.defect == nil, let user: UserList.User = user(directive) else {
                let usage: Explanation = Explanation("this is no user with a password", "write user NAME password HASH")
                report.add(.missing, directive, directive.defect ?? usage)
                continue
            }
            guard indices[user.name] == nil else {
                report.add(.warning, directive, "HAProxy ignores a second user of the same name")
                continue
            }
            if let fault: String = user.hashFault {
                report.add(.missing, directive, "the user is left out: \(fault)", PasswordHash.remedy)
                continue
            }
            indices[user.name] = users.count
            users.append(user)
            report.carry(directive)
        }
        for directive in section.directives where directive[0] == "group" {
            if let defect: Explanation = directive.defect { report.add(.missing, directive, defect) }
            let members: [Substring] = directive[2] == "users" ? directive[3].split(separator: ",") : []
            for index in members.compactMap({ indices[String($0)] }) where !users[index].groups.contains(directive[1]) {
                users[index].groups.append(directive[1])
            }
            report.carry(directive)
        }
        return users
    }

    private static func user(_ directive: Directive) -> UserList.User? {
        guard directive[0] == "user" else { return nil }
        var password: (text: String, isHashed: Bool)?
        var groups: [String] = []
        for index in stride(from: 2, to: directive.words.count, by: 2) {
            switch directive[index] {
            case "password", "insecure-password": password = (directive[index + 1], directive[index] == "password")
            case "groups": groups = directive[index + 1].split(separator: ",").map(String.init)
            default: return nil
            }
        }
        return password.map {
            UserList.User(name: directive[1], password: Secret($0.text), isHashed: $0.isHashed, groups: groups)
        }
    }
}
