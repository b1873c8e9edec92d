import Testing

@Suite
struct SizeTests {
    private static let longestFile = 800
    /// The limit for a type with all of its extensions, unless it is listed below.
    private static let largestType = 1000
    /// The hard limit for functions, with their signature.
    private static let longestFunction = 70

    /// The types above the limit, with their lines.
    ///
    /// The list may only get shorter, and its numbers smaller.
    private static let largeTypes: [String: Int] = [
        "ClusterConfig.Lowering": 1098,
        "ClusterModel.ClusterConfiguration": 2837,
        "Consensus.ConsensusCore": 2637,
        "HavenCommands.ResourceCommand": 1458,
        "NodeCore.NodeCore": 1334,
        "PacemakerCIB.CIBImport": 1955,
        "Placement.Scheduler": 1671,
        "Proxy.Loop": 3418,
        "Recovery.NodeExecutor": 1657,
        "Recovery.RecoveryCore": 2263,
        "ReplicatedState.ClusterState": 1310,
        "Simulation.ClusterSimulator": 2344,
    ]

    @Test
    func `Files are short`() throws {
        let files = try Repository.sources.get() + Repository.tests.get()
        #expect(files.count > 20)
        for file in files {
            let length = file.lines.count - 1
            #expect(
                length <= Self.longestFile,
                "\(file.path) has \(length) lines, \(Self.longestFile) are allowed: split it by concern"
            )
        }
    }

    @Test
    func `Types are small, or listed and not growing`() throws {
        let sizes = try typeSizes(Repository.sources.get())
        #expect(sizes.count > 100)
        for type in Set(sizes.keys).union(Self.largeTypes.keys).sorted() {
            if let problem = Self.problem(of: type, size: sizes[type] ?? 0, listed: Self.largeTypes[type]) {
                Issue.record("\(problem)")
            }
        }
    }

    private static func problem(of type: String, size: Int, listed: Int?) -> String? {
        let limit = listed ?? largestType
        if size > limit {
            return "\(type) has \(size) lines, \(limit) are allowed: extract a type that owns part of its state"
        }
        guard let listed, size < listed else { return nil }
        let remedy = size > largestType ? "write \"\(type)\": \(size) in" : "remove it from"
        return "\(type) has \(size) lines now: \(remedy) SizeTests.largeTypes"
    }

    @Test
    func `A listed size can only fall, and the message has the new one`() {
        #expect(Self.problem(of: "A.B", size: 1000, listed: nil) == nil)
        #expect(Self.problem(of: "A.B", size: 1200, listed: 1200) == nil)
        #expect(Self.problem(of: "A.B", size: 1001, listed: nil)?.contains("1001 lines, 1000 are allowed") == true)
        #expect(Self.problem(of: "A.B", size: 1201, listed: 1200)?.contains("1201 lines, 1200 are allowed") == true)
        #expect(Self.problem(of: "A.B", size: 1100, listed: 1200)?.contains("write \"A.B\": 1100") == true)
        #expect(Self.problem(of: "A.B", size: 900, listed: 1200)?.contains("remove it") == true)
    }

    @Test
    func `Types are measured with their extensions and nested types`() {
        let one = """
            import struct Other.Thing
            // struct Comment {
            public final class A<T>:
                P
            {
                enum Inner { case a }
                let text = "}"
            }
            func f() {
                struct Local {}
            }
            extension A.Inner {}
            enum B {}
            """
        let other = "extension A where T: P {\n}\nstruct B {\n}\nextension B {}\nextension String {}\n"
        let files = [
            SourceFile(path: "Sources/G/X/A.swift", text: one), SourceFile(path: "Sources/G/Y/B.swift", text: other),
        ]
        #expect(typeSizes(files) == ["X.A": 9, "X.B": 1, "Y.B": 3, "Y.String": 1])
    }

    @Test
    func `Functions fit on a screen`() throws {
        let files = try Repository.sources.get() + Repository.tests.get()
        var seen = 0
        for file in files {
            for function in functionLengths(file) {
                seen += 1
                #expect(
                    function.length <= Self.longestFunction,
                    """
                    \(file.path):\(function.line): a function of \(function.length) lines, \(Self.longestFunction) are \
                    allowed: give its steps names of their own
                    """
                )
            }
        }
        #expect(seen > 100)
    }

    @Test
    func `Functions are measured from the signature to the closing brace`() {
        let text = """
            protocol P {
                func a()
                func b(
                    x: Int
                ) -> Int
            }
            struct S {
                public mutating func c(
                    d: () -> Void = {}
                ) throws -> Int {
                    if true { "}" } else { }
                }
                init() {}
                func e() where Int: P
                {
                }
                deinit {
                }
            }
            """
        let lengths = functionLengths(SourceFile(path: "Sources/X/X.swift", text: text))
        #expect(
            lengths == [
                FunctionLength(line: 8, length: 5), FunctionLength(line: 13, length: 1),
                FunctionLength(line: 14, length: 3), FunctionLength(line: 17, length: 2),
            ]
        )
    }
}
