import ArgumentParser
import Primitives

/// Rewrites the spellings of global options that pcs takes and ArgumentParser does not.
struct ScriptArguments {
    /// The arguments to parse.
    private(set) var words: [String] = []
    /// The value of a `-f` that came before a subcommand.
    private(set) var file: String?

    /// Everything after these belongs to another program, or is literal.
    private static let terminators: Set<String> = ["--", "--rsh"]
    /// The commands that preview a file with their own `-f`.
    private static let previews: [[String]] = [["plan"], ["lb", "explain"]]

    init(_ arguments: [String]) throws(CommandFailure) {
        guard arguments.first != "lab" else {
            words = arguments
            return
        }
        let end: Int = arguments.firstIndex(where: Self.terminators.contains) ?? arguments.count
        var rest: ArraySlice<String> = arguments[..<end]
        var moved: [String] = []
        var group: (any ParsableCommand.Type)? = HavenCommand.self
        while let word: String = rest.popFirst() {
            let (name, value): (String, String?) = Self.split(word)
            if name == "--wait" {
                moved.append(try Self.wait(for: value ?? takeTime(from: &rest)))
            } else if name == "--output-format" {
                moved += try Self.flags(forFormat: value ?? rest.popFirst() ?? "")
            } else if ["-f", "--file"].contains(name), let group,
                words.isEmpty
                    || Self.subcommand(rest.dropFirst(value == nil ? 1 : 0).first, of: group.configuration) != nil
            {
                guard file == nil, let path: String = value ?? rest.popFirst() else {
                    throw CommandFailure(.usage, "specify one file after -f, as in haven -f FILE resource create …")
                }
                file = path
            } else {
                // In lower case it would be read as short options, -f among them.
                words.append(word.uppercased() == "-INFINITY" ? "-INFINITY" : word)
                if !word.hasPrefix("-") { group = group.flatMap { Self.subcommand(word, of: $0.configuration) } }
            }
        }
        if let path: String = file, Self.previews.contains(where: { words.starts(with: $0) }) {
            moved.append("--file=\(path)")
            file = nil
        }
        words += moved + arguments[end...]
    }

    /// The time after a bare `--wait`.
    ///
    /// A plain number there is an argument, such as a score, as it is in pcs.
    private func takeTime(from rest: inout ArraySlice<String>) -> String {
        // This command has always taken "--wait 90".
        let takesNumber: Bool = words.starts(with: ["resource", "restart"])
        guard let next: String = rest.first, next.first?.isNumber == true, takesNumber || Double(next) == nil,
            Milliseconds(next, bare: .seconds) != nil
        else { return WaitTime.usual.description }
        return rest.removeFirst()
    }

    /// ArgumentParser ignores a wrong value of an option that is also a flag.
    private static func wait(for time: String) throws(CommandFailure) -> String {
        if WaitTime(argument: time) != nil { return "--wait=\(time)" }
        throw CommandFailure(.usage, "--wait cannot be \"\(time)\"; expected a time up to 30d, such as 2m")
    }

    private static func flags(forFormat format: String) throws(CommandFailure) -> [String] {
        switch format {
        case "json": return ["--json"]
        case "text": return []
        default:
            let remedy: String = "expected text or json; haven config export writes a file that haven apply takes"
            throw CommandFailure(.usage, "--output-format cannot be \"\(format)\"; \(remedy)")
        }
    }

    private static func split(_ word: String) -> (name: String, value: String?) {
        guard word.hasPrefix("-"), let equals: String.Index = word.firstIndex(of: "=") else { return (word, nil) }
        return (String(word[..<equals]), String(word[equals...].dropFirst()))
    }

    static func subcommand(_ word: String?, of group: CommandConfiguration) -> (any ParsableCommand.Type)? {
        guard let word else { return nil }
        return group.subcommands.first { $0._commandName == word || $0.configuration.aliases.contains(word) }
    }
}
