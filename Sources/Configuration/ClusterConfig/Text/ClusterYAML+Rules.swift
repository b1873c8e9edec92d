import ClusterModel
import Primitives
import RuleLanguage

/// The sections of a cluster file that rules read.
extension ClusterYAML.Writer {
    mutating func userList(_ userList: UserList) {
        line("  - name: \(ClusterYAML.scalar(userList.name))")
        list("    users", userList.users) { writer, user in
            let source: String = writer.reference(to: user.password, owner: userList.secretOwner, name: user.name)
            writer.line("      - name: \(ClusterYAML.scalar(user.name))")
            writer.line("        \(user.isHashed ? "password" : "insecure-password"): \(source)")
            if user.groups.isEmpty { return }
            writer.line("        groups: [\(user.groups.map(ClusterYAML.scalar).joined(separator: ", "))]")
        }
    }

    mutating func file(_ file: RuleFile) {
        line("  - path: \(ClusterYAML.scalar(file.path))")
        guard Self.fitsBlock(file.content) else { return line("    content: \(ClusterYAML.scalar(file.content))") }
        line("    content: |")
        for text in file.content.dropLast().split(separator: "\n", omittingEmptySubsequences: false) {
            line(text.isEmpty ? "" : "      \(text)")
        }
    }

    /// Whether a literal block keeps every byte: it would lose CRs, leading indentation and extra final line breaks.
    private static func fitsBlock(_ content: String) -> Bool {
        let bytes: String.UTF8View = content.utf8
        return content.unicodeScalars.allSatisfy { ClusterYAML.isPrintable($0) || $0 == "\n" || $0 == "\t" }
            && bytes.first ?? 0 > 0x20 && content.hasSuffix("\n") && !content.hasSuffix("\n\n")
    }
}
