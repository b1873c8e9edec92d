import Testing

@Suite
struct BanTests {
    @Test
    func `Sources do nothing that a daemon must not do`() throws {
        report(Ban.sources, try Repository.sources.get())
    }

    @Test
    func `Tests sleep and make temporary files only through the kit`() throws {
        // The ban and its test have to spell what is banned.
        let exempt = ["TestSupport/Wait.swift", "TidyTests/Bans.swift", "TidyTests/BanTests.swift"]
        report(Ban.tests, try Repository.tests.get().filter { file in !exempt.contains { file.path.hasSuffix($0) } })
    }

    @Test(arguments: [
        "Thread.sleep(forTimeInterval: 1)", "try await Task.sleep(for: pause)", "try await clock.sleep(until: end)",
        "sleep(1)", "usleep(1)", "nanosleep(&time, nil)", "Pause.until(end)", "_ = poll(nil, 0, 5)",
        "_ = haven_poll_one(-1, 0, 2)", "select(0, nil, nil, nil, &time)", "while !isDone { sched_yield() }",
        "await Task.yield()", "mkdtemp(&template)", "FileManager.default.temporaryDirectory.path",
        "NSTemporaryDirectory() + name", #"let path = "/tmp/haven-\(getpid())""#,
    ])
    func `The ban for tests finds each spelling`(text: String) { #expect(isBannedInTests(text)) }

    @Test(arguments: [
        "letTimePass(pause)", "try TemporaryDirectory()", "haven_poll_one(socket, events, 100)", #"run("sleep(1)")"#,
        "// On a lab host.\nlet log = \"/tmp/log\"", "// Varies the interleaving.\nsched_yield()",
    ])
    func `The ban for tests allows the kit, polls of descriptors and explained exceptions`(text: String) {
        #expect(!isBannedInTests(text))
    }

    private func isBannedInTests(_ text: String) -> Bool {
        Ban.tests.contains { !$0.lines(in: SourceFile(path: "Tests/X/X/X.swift", text: text)).isEmpty }
    }

    @Test
    func `Pure targets have no clock, no randomness and no concurrency`() throws {
        let targets = try PackageManifest(Repository.text("Package.swift")).targets
        let pure = Set(targets.filter { $0.kind == .pure }.map(\.name))
        let files = try Repository.sources.get().filter { pure.contains($0.target) }
        #expect(!files.isEmpty)
        report(Ban.pure, files)
    }

    private func report(_ bans: [Ban], _ files: [SourceFile]) {
        for file in files {
            for ban in bans {
                for line in ban.lines(in: file) {
                    Issue.record("\(file.path):\(line): “\(ban.text)”; instead: \(ban.instead)")
                }
            }
        }
    }

    @Test(arguments: [
        ("let x = try! f()", "try!", [1]), ("// try! this", "try!", []), ("print(\"try!\")", "try!", []),
        ("retry!", "try!", []), ("Date(", "Date(", [1]), ("Update(", "Date(", []), ("x.nowhere", ".now", []),
        ("input.now", ".now", []),
        ("x = .now\ny", ".now", [1]), ("func f() async {}", "async", [1]), ("asyncFoo()", "async", []),
        ("f(\"\\(try! g(\")\"))\")", "try!", []),
    ])
    func `A ban finds code, and neither words inside words nor comments nor literals`(
        text: String,
        banned: String,
        expected: [Int]
    ) {
        let file = SourceFile(path: "Sources/X/X.swift", text: text)
        #expect(Ban(text: banned, instead: "").lines(in: file) == expected)
    }

    @Test
    func `A SAFETY comment directly above excuses one line`() {
        let text = """
            // SAFETY: only one thread.
            nonisolated(unsafe) var a = 1
            nonisolated(unsafe) var b = 1
            """
        let ban = Ban(text: "nonisolated(unsafe)", instead: "", unless: "SAFETY:")
        #expect(ban.lines(in: SourceFile(path: "Sources/X/X.swift", text: text)) == [3])
    }

    @Test
    func `Comments and all forms of literals are blanked, code and line breaks stay`() {
        let text = "a /* b /* c */ d */ e \"f\\\"g\" h #\"i\"j\"# k\n\"\"\"\n l \"m\" \n\"\"\" n // o"
        let words = blanked(text).split { " \n".contains($0) }
        #expect(words == ["a", "e", "h", "k", "n"])
        #expect(blanked(text).filter { $0 == "\n" }.count == 3)
    }
}
