import FoundationEssentials
import TestSupport
import Testing

@Suite
struct KitTests {
    @Test
    func `A wait ends when its condition holds, and polls even without time left`() throws {
        var polls = 0
        try waitUntil("the third poll") {
            polls += 1
            return polls == 3
        }
        #expect(polls == 3)
        #expect(eventually(within: .zero) { true })
        #expect(throws: CancellationError.self) { try waitUntil("an error") { throw CancellationError() } }
    }

    @Test
    func `A timeout names what was awaited and the caller's line`() {
        let line: Int = #line + 1
        let error = #expect(throws: WaitTimeout.self) { try waitUntil("rain", within: .zero) { false } }
        #expect(error?.description == "TidyTests/KitTests.swift:\(line): not within 0.0 seconds: rain")
    }

    @Test
    func `An asynchronous wait ends with its condition, its bound or its task`() async throws {
        #expect(try await eventually { true })
        #expect(try await eventually(within: .milliseconds(1)) { false } == false)
        let waiting = Task { try await eventually(within: .seconds(86_400)) { false } }
        waiting.cancel()
        #expect(try await waiting.value == false)
    }

    @Test
    func `A temporary directory is removed with its files`() throws {
        func use() throws -> String {
            let directory = try TemporaryDirectory()
            for text in ["longer", "short"] { try directory.write("file", text) }
            #expect(directory.read("file") == "short" && directory.read("missing").isEmpty)
            #expect(throws: (any Error).self) { try TemporaryDirectory(in: "\(directory)/missing") }
            return directory.path
        }
        let path = try use()
        #expect(!FileManager.default.fileExists(atPath: path))
    }
}
