import Testing

/// A part of a core takes facts; only the initializer of such facts may read a whole core.
@Suite
struct CoreBoundaryTests {
    private static let modules = ["Consensus", "Recovery", "NodeCore"]
    private static let cores = ["ConsensusCore", "RecoveryCore", "NodeExecutor", "NodeCore"]
    /// Forecasts are no parts: they run a core of their own.
    private static let forecasts: Set = ["LeaseExpiry", "PartitionOutlook"]

    private func takesCore(_ file: SourceFile) -> Bool {
        let types = Self.cores.flatMap { [": \($0)", "inout \($0)", "borrowing \($0)"] }
        return !Self.cores.contains(file.name)
            && file.code.contains { line in
                !line.contains(" init(") && !line.contains(" init?(") && types.contains { line.contains($0) }
            }
    }

    private func sources() throws -> [SourceFile] {
        try Repository.sources.get().filter { Self.modules.contains($0.target) }
    }

    @Test
    func `No part takes its whole core`() throws {
        #expect(try Set(sources().filter(takesCore).map(\.name)) == Self.forecasts)
    }

    @Test(arguments: [
        ("Part", "let core: NodeCore", true), ("Part", "func f(_ core: inout RecoveryCore)", true),
        ("Part", " init(_ core: NodeCore)", false), ("NodeCore+Log", "var copy: NodeCore", false),
        ("Part", " init?(_ core: NodeCore)", false),
    ])
    func `A stored or passed core is found`(name: String, text: String, isFound: Bool) {
        #expect(takesCore(SourceFile(path: "Sources/G/X/\(name).swift", text: text)) == isFound)
    }

    @Test
    func `Fixed durations stand in the table`() throws {
        let files = try sources()
        #expect(files.count > 100)
        for file in files {
            for line in file.code where line.contains("seconds(") {
                #expect(
                    !line.contains(/\.(milli)?seconds\(\d/),
                    "\(file.path): move this duration to CoreTimes: \(line)"
                )
            }
        }
    }
}
