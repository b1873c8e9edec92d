import ClusterConfig
import ClusterModel
import ConfigurationSchema
import LoadBalancerModel
import Primitives
import RuleLanguage
import Testing

@Suite
struct StickWordsTests {
    private func parse(_ words: String...) throws -> Listener {
        try ListenerWords.parse(name: "l", words: ["bind=192.0.2.1:80"] + words)
    }

    private func problems(_ words: String...) -> [String] {
        do throws(WordProblems) {
            _ = try ListenerWords.parse(name: "l", words: ["bind=192.0.2.1:80"] + words)
            return []
        } catch {
            return error.problems.map(\.description)
        }
    }

    @Test(
        arguments: [
            (["stick=on src"], Stickiness(.source)),
            (["stick=on dst"], Stickiness(.destination)),
            (["stick-table=size 1000", "stick=on dst"], Stickiness(.destination, size: 1000)),
            (["stick-table=size 5 expire 30m", "stick=on src"], Stickiness(.source, size: 5, expire: 1_800_000)),
            (["stick=on src", "stick-table=type ip size 200k"], Stickiness(.source, size: 204_800)),
            (["stick=on src", "stick-table=expire 20000"], Stickiness(.source, expire: 20_000)),
        ] as [([String], Stickiness)]
    )
    func `HAProxy's words are read, and written back`(words: [String], expected: Stickiness) throws {
        let listener = try ListenerWords.parse(name: "l", words: ["bind=192.0.2.1:80"] + words)
        #expect(listener.stick == expected)
        let written = ListenerWords.settings(listener).map { "\($0.name)=\($0.value)" }
        #expect(try ListenerWords.parse(name: "l", words: written) == listener)
    }

    @Test
    func `A table with store has counters, and sizes persistence only beside stick`() throws {
        let table = "stick-table=type string len 8 size 1m expire 5s nopurge store gpc0 store http_req_rate(10s)"
        let alone = try parse(table)
        #expect(alone.stick == nil && alone.level(atLeast: 1) == 4)
        let columns = [CounterTableSettings.Column(.general0), .init(.requestRate, period: 10_000)]
        #expect(alone.rules?.counterTable?.columns == columns && alone.rules?.counterTable?.size == 1 << 20)
        let both = try parse(table, "stick=on src")
        #expect(both.stick == Stickiness(.source, size: 262_144, expire: 10_000))
        #expect(try parse("stick=on src", table) == both)
        #expect(try ListenerWords.change(both, words: [], unset: ["stick"]) == alone)
        let plain = try parse("stick=on src", "stick-table=size 5")
        #expect(try ListenerWords.change(plain, words: [], unset: ["stick"]) == parse())
        #expect(problems("stick-table=store http_req_rate").first?.contains("http_req_rate(10s)") == true)
        #expect(problems("stick-table=store conn_cnr").first?.contains("conn_c") == true)
        #expect(problems("stick-table=store gpc0,gpc0").first?.contains("given twice") == true)
    }

    @Test(arguments: [("on src", true), ("store-request src", false)])
    func `Only a table for rules has a key length`(stick: String, isRefused: Bool) throws {
        var configuration = ClusterConfiguration(name: "c", nodes: [])
        configuration.listeners = [try parse("stick=\(stick)", "stick-table=type string")]
        #expect(configuration.validate().contains { $0.description.contains("no type other than ip") } == isRefused)
    }

    @Test
    func `What cannot be is said with a remedy`() {
        #expect(problems("stick=by path").first?.contains("use 'on src'") == true)
        #expect(problems("stick-table=size 10").first?.contains("requires \"stick\"") == true)
        #expect(problems("stick=on dst", "stick-table=expire 1h").first?.contains("remove expire") == true)
        #expect(problems("stick=on src", "stick-table=size 1m").first?.contains("from 1 to 262144") == true)
        #expect(problems("stick=on src", "stick-table=size 99999999999999999m").count == 1)
        #expect(problems("stick=on src", "stick-table=size 0").count == 1)
        #expect(problems("stick=on src", "stick-table=size 5 peers p").first?.contains("share the table") == true)
        #expect(problems("stick=on src", "stick-table=size").first?.contains("requires a value") == true)
        #expect(problems("stick=on src", "stick-table=type text").first?.contains("use ip") == true)
        #expect(problems("stick=on src", "stick-table=size 5 size 6").first?.contains("given twice") == true)
    }
}
