public import AdminAPI
import Bytes
import FoundationEssentials
import Placement
import Primitives

extension DecisionFile {
    /// The format that this version writes, and the newest that it reads.
    static let format = 1

    private struct Head: Codable {
        var format: Int
        var decision: HistoryEntry
    }

    private struct Format: Codable {
        var format: Int
    }

    private struct Situation: Codable {
        var places: [ResourceName: NodeName]
        var input: PlacementInput
    }

    /// The file's text.
    public func text() throws -> String {
        let encoder = JSONEncoder()
        encoder.outputFormatting = [.sortedKeys, .withoutEscapingSlashes]
        let head = try encoder.encode(Head(format: Self.format, decision: entry))
        let situation = try encoder.encode(Situation(places: places, input: input))
        return [head, situation].map { String(decoding: $0, as: UTF8.self) + "\n" }.joined()
    }

    /// Reads a file.
    public init(text: String) throws(DecisionFileError) {
        let lines: [ArraySlice<UInt8>] = TextLines.split(text).filter { $0.contains { $0 > 0x20 } }
        let entry: HistoryEntry = try Self.entry(firstLine: lines.first ?? [])
        guard lines.count >= 2 else { throw .damaged("it is truncated after the first line") }
        do {
            let situation = try JSONDecoder().decode(Situation.self, from: Data(lines.dropFirst().joined()))
            self.init(entry, places: situation.places, input: situation.input)
        } catch { throw .damaged("the scheduler input cannot be read") }
    }

    /// Reads what was decided.
    public static func entry(firstLine bytes: some Sequence<UInt8>) throws(DecisionFileError) -> HistoryEntry {
        let line = Data(bytes)
        guard let format = try? JSONDecoder().decode(Format.self, from: line).format else { throw .foreign }
        guard format <= Self.format else { throw .newer(format) }
        guard let head = try? JSONDecoder().decode(Head.self, from: line) else {
            throw .damaged("its first line cannot be read")
        }
        return head.decision
    }
}

/// Why a file is no decision that can be read.
public enum DecisionFileError: Error, Hashable, Sendable, CustomStringConvertible {
    /// It is something else.
    case foreign
    /// It is of a later format.
    case newer(Int)
    /// It was cut short or changed, in this way.
    case damaged(String)

    /// The sentence.
    public var description: String {
        switch self {
        case .foreign: "not a Haven decision file; create one with haven history show NUMBER --save FILE"
        case .newer(let format):
            "written by a newer version of Haven (format \(format)); this version reads up to format "
                + "\(DecisionFile.format)"
        case .damaged(let how): "damaged: \(how)"
        }
    }
}
