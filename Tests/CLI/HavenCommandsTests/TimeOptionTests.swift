import Primitives
import Testing

@testable import HavenCommands

@Suite
struct TimeOptionTests {
    private let option: TimeOption = TimeOption("--for", 1000...60_000, "a time from 1s to 1m")

    @Test
    func `Both bounds are accepted, and a bare number counts seconds`() throws {
        #expect(try option.read("1") == 1000)
        #expect(try option.read("1m") == 60_000)
    }

    @Test(arguments: ["999ms", "61", "soon", ""])
    func `Anything else is a usage error`(text: String) {
        let failure: CommandFailure = CommandFailure(
            .usage,
            "--for cannot be \"\(text)\"; expected a time from 1s to 1m"
        )
        #expect(throws: failure) { try option.read(text) }
    }
}
