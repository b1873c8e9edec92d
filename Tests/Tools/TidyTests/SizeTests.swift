import Testing

@Suite
struct SizeTests {
    private static let longestFile = 800
    /// The hard limit for functions, with their signature.
    private static let longestFunction = 70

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
