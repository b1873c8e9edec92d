import FoundationEssentials
import Fuzzing
import Testing

/// Bytes that once told something new about a parser; `make fuzz` looks for more.
@Suite
struct CorpusTests {
    private static let folder = #filePath.split(separator: "/").dropLast().joined(separator: "/")

    @Test(arguments: HostileInput.allCases)
    func `No bytes of the collection break a promise`(input: HostileInput) throws {
        let folder = "/\(Self.folder)/Corpus/\(input.rawValue)"
        let names = try FileManager.default.contentsOfDirectory(atPath: folder).sorted()
        #expect(names.count >= 8, "\(folder) holds next to nothing")
        for name in names {
            let data = try #require(FileManager.default.contents(atPath: "\(folder)/\(name)"))
            do throws(BrokenPromise) {
                try input.examine([UInt8](data))
            } catch { Issue.record("\(input.rawValue)/\(name): \(error)") }
        }
    }
}
