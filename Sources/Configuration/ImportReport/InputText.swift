import Bytes

/// The text of an input file, as editors save it.
public struct InputText {
    /// Invalid bytes are replaced, because they usually stand in comments.
    public let text: String
    /// Nil if no byte was replaced.
    public let problem: String?

    /// Decodes a file.
    public init(_ bytes: [UInt8]) {
        let decoded: DecodedText = DecodedText(bytes)
        (text, problem) = (PastedText.cleaned(decoded.text), decoded.problem)
    }

    /// Each line up to its comment, which is enough to judge a file but not to parse it.
    public var settings: [String] {
        TextLines.split(text).map { line in
            let start: ArraySlice<UInt8> = line.drop { $0 <= 0x20 }
            let isComment: Bool = start.first == UInt8(ascii: "#") || start.first == UInt8(ascii: "!")
            let comment: Int? = start.indices.dropLast().first {
                start[$0] == 0x20 && start[$0 + 1] == UInt8(ascii: "#")
            }
            return isComment ? "" : String(decoding: start[..<(comment ?? start.endIndex)], as: UTF8.self)
        }
    }
}
