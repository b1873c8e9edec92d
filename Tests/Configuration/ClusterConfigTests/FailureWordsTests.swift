import ClusterConfig
import ClusterModel
import ConfigurationSchema
import Primitives
import Testing

/// What operators say of failures, in words and in files.
@Suite
struct FailureWordsTests {
    @Test
    func `What is said of failures is read, shown and taken back`() throws {
        let words = [
            "op", "monitor", "on-fail=standby", "meta", "migration-threshold=INFINITY", "failure-timeout=90",
        ]
        var resource = try ResourceWords.parse(name: "r", agent: "Dummy", words: words)
        #expect(resource.operations.onFail == .standby)
        #expect(resource.migrationThreshold == 0 && resource.failureTimeout == 90_000)
        #expect(ResourceWords.meta(resource).map(\.name) == ["failure-timeout", "migration-threshold"])
        #expect(ResourceWords.meta(resource).map(\.value) == ["90s", "0"])
        #expect(ResourceWords.operations(resource)[2].settings.last?.value == "standby")
        let taken = ["op", "monitor", "on-fail=", "meta", "migration-threshold=", "failure-timeout="]
        resource = try ResourceWords.update(resource, words: taken)
        #expect(resource.operations.onFail == nil)
        #expect(resource.migrationThreshold == nil && resource.failureTimeout == nil)
    }

    @Test(arguments: [("2/5", 2, 5), ("1", 1, 1), ("3", 3, 3), ("32/32", 32, 32)])
    func `Late monitors are counted among the newest ones`(text: String, fatal: UInt8, window: UInt8) throws {
        let resource = try ResourceWords.parse(name: "r", agent: "Dummy", words: ["op", "monitor", "late=\(text)"])
        let patience = try #require(resource.operations.latePatience)
        #expect(patience.fatal == fatal && patience.window == window)
        #expect(!patience.isOver(UInt32.max >> (33 - UInt32(fatal))) && patience.isOver(UInt32.max))
        #expect(!patience.isOver(window < 32 ? UInt32.max << UInt32(window) : 0))
    }

    @Test(arguments: ["0", "5/2", "2/33", "2/5/7", "/", "two"])
    func `A number of late monitors that makes no sense is refused`(text: String) {
        #expect(LatePatience(text) == nil)
    }

    @Test
    func `A file says it for one resource and for all`() throws {
        let yaml = """
            cluster: c
            nodes: [{name: n1, addresses: [10.0.0.1]}]
            properties: {failure-timeout: 0, migration-threshold: 7, on-fail: block, start-failure-is-fatal: true}
            resources:
              - name: r
                agent: Dummy
                operations: {monitor: {on-fail: ignore}}
                meta: {migration-threshold: INFINITY, failure-timeout: 1h}

            """
        let configuration = try ClusterDocument(yaml: yaml).configuration
        let properties = configuration.properties
        #expect(properties.failureTimeout == 0 && properties.migrationThreshold == 7)
        #expect(properties.onFail == .block && properties.startFailureIsFatal == true)
        let resource = try #require(configuration.resources.first)
        #expect(configuration.onFail(of: resource) == .ignore)
        #expect(configuration.migrationThreshold(of: resource) == nil)
        #expect(configuration.failureTimeout(of: "r") == .seconds(3600))
        #expect(try ClusterDocument(yaml: ClusterYAML.text(configuration)).configuration == configuration)
    }

    @Test
    func `Nodes are powered off only where that is allowed`() {
        let yaml = """
            cluster: c
            nodes: [{name: n1, addresses: [10.0.0.1]}]
            properties: {stonith-enabled: false, on-fail: fence}
            resources:
              - {name: r, agent: Dummy, operations: {monitor: {on-fail: fence}}, meta: {failure-timeout: 10}}

            """
        #expect(throws: Diagnostics.self) { try ClusterDocument(yaml: yaml) }
        do throws(Diagnostics) {
            _ = try ClusterDocument(yaml: yaml.replacing("failure-timeout: 10", with: "failure-timeout: 10s"))
            Issue.record("it was taken")
        } catch {
            #expect(error.list.map(\.position.line) == [3, 5])
            #expect(error.list.allSatisfy { "\($0)".contains("requires fencing, but stonith-enabled=false") })
        }
    }
}
