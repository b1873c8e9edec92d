/// The command line of a running program.
public struct ProgramArguments {
    /// The arguments, without the program.
    public let words: [String]

    /// Takes the arguments.
    public init(words: [String]) { self.words = words }

    /// Parses the content of `/proc/PID/cmdline`.
    public init(commandLine: [UInt8]) {
        words = commandLine.split(separator: 0).dropFirst().map { String(decoding: $0, as: UTF8.self) }
    }

    /// The arguments that follow each occurrence of an option, and those after `--`: HAProxy's syntax.
    public func values(after option: String, includingRest: Bool = false) -> [String] {
        let options: ArraySlice<String> = words.prefix { $0 != "--" }
        let values: [String] = zip(options, options.dropFirst()).filter { $0.0 == option }.map(\.1)
        return values + (includingRest ? Array(words.dropFirst(options.count + 1)) : [])
    }

    /// The last value of an option in the syntax of getopt_long.
    public func value(short: String, long: String) -> String? {
        var result: String?
        for (word, next) in zip(words, words.dropFirst() + [""]) {
            if word == short || word == long {
                result = next
            } else if let prefix: String = [long + "=", short].first(where: word.hasPrefix) {
                result = String(word.dropFirst(prefix.count))
            }
        }
        return result
    }
}
