import Primitives

/// The framing of one connection to the stats socket: it splits input into commands, and ends replies.
///
/// A connection carries one line unless `prompt` has made it interactive. Commands on a line are separated by `;`, and
/// a backslash takes the next character literally. A line that ends with `<<` is followed by a payload for its last
/// command, up to an empty line.
public struct RuntimeSession: Sendable {
    /// What the connection should do next.
    public enum Step: Hashable, Sendable {
        case read
        /// Run it, and send `reply(_:)` of its output before asking for the next step.
        case run(RuntimeCommand)
        case close
    }

    /// The longest line, as with HAProxy's default buffer.
    public static let lineBytes: Int = 16_384
    /// The longest payload.
    public static let payloadBytes: Int = 65_536

    private var input: [UInt8] = []
    private var commands: ArraySlice<RuntimeCommand> = []
    /// The commands of a line whose payload is being read, and the payload so far.
    private var unfinished: (words: [[String]], payload: [UInt8])?
    private var hasInputEnded: Bool = false
    private var hasReadLine: Bool = false
    private var isInteractive: Bool = false
    private var isClosing: Bool = false

    /// A new connection.
    public init() {}

    /// Takes bytes after `read`; none at all mean the end of the input.
    public mutating func receive(_ bytes: some Collection<UInt8>) {
        if bytes.isEmpty { hasInputEnded = true } else { input += bytes }
    }

    /// Advances to the next command.
    public mutating func next() -> Step {
        if isClosing { return .close }
        while commands.isEmpty {
            if hasReadLine, !isInteractive { return .close }
            let end: Int? = input.firstIndex(of: UInt8(ascii: "\n"))
            if (end ?? input.count) > Self.lineBytes {
                return fail("The command line is longer than \(Self.lineBytes) bytes.")
            }
            if unfinished?.payload.count ?? 0 > Self.payloadBytes {
                return fail("The payload is longer than \(Self.payloadBytes) bytes.")
            }
            if end == nil, !hasInputEnded { return .read }
            if input.isEmpty { return unfinished == nil ? .close : fail("The payload must end with an empty line.") }
            let line: [UInt8] = Array(input[..<(end ?? input.count)])
            input.removeFirst(end.map { $0 + 1 } ?? input.count)
            take(line)
        }
        let command: RuntimeCommand = commands.removeFirst()
        if command == .prompt { isInteractive.toggle() }
        isClosing = command == .quit
        return isClosing ? .close : .run(command)
    }

    private mutating func fail(_ message: String) -> Step {
        (isClosing, isInteractive) = (true, false)
        return .run(.reply(message))
    }

    private mutating func take(_ line: [UInt8]) {
        guard let words: [[String]] = unfinished?.words else {
            var words: [[String]] = Self.split(line[...])
            if words.last?.last == "<<" {
                words[words.count - 1].removeLast()
                unfinished = (words, [])
            } else {
                commands = words.map { RuntimeCommand(words: $0) }[...]
                hasReadLine = true
            }
            return
        }
        guard line.allSatisfy(Self.isLineEnd) else {
            unfinished?.payload += line + [UInt8(ascii: "\n")]
            return
        }
        let payload: Secret = Secret(String(decoding: unfinished?.payload ?? [], as: UTF8.self))
        commands =
            words.indices.map { RuntimeCommand(words: words[$0], payload: $0 == words.count - 1 ? payload : nil) }[...]
        unfinished = nil
        // Scripts send `commit ssl cert` right behind the payload, without `prompt`.
        input.removeFirst(input.prefix(while: Self.isLineEnd).count)
        hasReadLine = input.isEmpty
    }

    private static func isLineEnd(_ byte: UInt8) -> Bool { byte == UInt8(ascii: "\n") || byte == UInt8(ascii: "\r") }

    /// What is sent for a command's output: an empty line ends it, and the prompt follows.
    public func reply(_ output: consuming [UInt8]) -> [UInt8] {
        var bytes: [UInt8] = output
        bytes += (isInteractive ? "\n> " : "\n").utf8
        return bytes
    }

    /// The words of each command; a line without any has one empty command.
    private static func split(_ line: ArraySlice<UInt8>) -> [[String]] {
        var commands: [[String]] = [[]]
        var word: [UInt8] = []
        var isEscaped: Bool = false
        func endWord() {
            if !word.isEmpty { commands[commands.count - 1].append(String(decoding: word, as: UTF8.self)) }
            word = []
        }
        for byte in line {
            switch byte {
            case _ where isEscaped: word.append(byte)
            case UInt8(ascii: "\\"): break
            case UInt8(ascii: " "), UInt8(ascii: "\t"), UInt8(ascii: "\r"): endWord()
            case UInt8(ascii: ";"):
                endWord()
                commands.append([])
            default: word.append(byte)
            }
            isEscaped = !isEscaped && byte == UInt8(ascii: "\\")
        }
        endWord()
        commands.removeAll(where: \.isEmpty)
        return commands.isEmpty ? [[]] : commands
    }
}
