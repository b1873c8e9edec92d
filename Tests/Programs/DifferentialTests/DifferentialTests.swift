import FoundationEssentials
import Glibc
import Processes
import TestSupport
import Testing

/// Runs HAProxy and Haven on the same files; see "The differential test" in docs/internals/testing.md.
@Suite(.enabled(if: geteuid() == 0, "needs root to create namespaces"))
struct DifferentialTests {
    private static let harness = Checkout.root + "/Tests/Differential"
    private static let realFiles = Checkout.shared + "/data/haproxy/real-configs"
    private static let siteFiles = Checkout.shared + "/data/haproxy/more-configs"

    @Test
    func `Every criterion, action and option works as in HAProxy`() throws {
        let chosen = Invocation.currentEnvironment()["HAVEN_HAPROXY_CFG"].map { [$0] } ?? []
        let result = try Self.compare(Self.files(in: Self.harness + "/files") + chosen)
        #expect(result.isSuccess, Self.problems(in: result))
    }

    @Test
    func `The sites of the corpus work as in HAProxy`() throws {
        let result = try Self.compare(Self.files(in: Checkout.root + "/Tests/Corpus/haproxy"))
        #expect(result.isSuccess, Self.problems(in: result))
        #expect(result.output.text.contains("total: 15 proxies compared;"))
    }

    @Test(.enabled(if: FileManager.default.fileExists(atPath: realFiles), "needs ../shared/data/haproxy/real-configs"))
    func `All 158 proxies of real files work as in HAProxy`() throws {
        let result = try Self.compare(Self.files(in: Self.realFiles))
        #expect(result.isSuccess, Self.problems(in: result))
        #expect(result.output.text.contains("total: 158 proxies compared;"))
    }

    @Test(.enabled(if: FileManager.default.fileExists(atPath: siteFiles), "needs ../shared/data/haproxy/more-configs"))
    func `Stock files of deployment tools work as in HAProxy`() throws {
        let result = try Self.compare(Self.files(in: Self.siteFiles))
        #expect(result.isSuccess, Self.problems(in: result))
    }

    @Test
    func `Lines that Haven did not get show as differences`() throws {
        let omitted = "tcp-request session|use_backend green|option pgsql-check"
        let result = try Self.compare(["--omit", omitted, Self.harness + "/files/tcp.cfg"])
        #expect(!result.isSuccess)
        #expect(result.output.text.contains("result: HAProxy 'closed', Haven '200'"))
        #expect(result.output.text.contains("pool: HAProxy ['green'], Haven ['blue']"))
        #expect(result.output.text.contains("check received: HAProxy True, Haven False"))
    }

    private static func problems(in result: RunResult) -> Comment {
        let lines = result.output.text.split(separator: "\n").filter { !$0.hasSuffix(" 0 problems") }
        return "\(lines.joined(separator: "\n"))\(result.errors.text)"
    }

    private static func files(in directory: String) throws -> [String] {
        try FileManager.default.contentsOfDirectory(atPath: directory).filter { $0.hasSuffix(".cfg") }.sorted()
            .map { "\(directory)/\($0)" }
    }

    private static func compare(_ arguments: [String]) throws -> RunResult {
        var call = Invocation(harness + "/run", ["--programs", BuiltPrograms.directory] + arguments)
        call.environment = Invocation.currentEnvironment().merging(["PATH": Invocation.searchPath]) { $1 }
        let result = try ChildProcess.run(call, timeout: .seconds(600))
        print(result.output.text)
        return result
    }
}
