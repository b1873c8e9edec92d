import ClusterConfig
import ConfigurationSchema
import LoadBalancerModel
import Primitives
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
    func `What cannot be is said with a remedy`() {
        #expect(problems("stick=on path").first?.contains("use 'on src'") == true)
        #expect(problems("stick-table=size 10").first?.contains("requires \"stick\"") == true)
        #expect(problems("stick=on dst", "stick-table=expire 1h").first?.contains("remove expire") == true)
        #expect(problems("stick=on src", "stick-table=size 1m").first?.contains("from 1 to 262144") == true)
        #expect(problems("stick=on src", "stick-table=size 99999999999999999m").count == 1)
        #expect(problems("stick=on src", "stick-table=size 0").count == 1)
        #expect(problems("stick=on src", "stick-table=size 5 peers p").first?.contains("share the table") == true)
        #expect(problems("stick=on src", "stick-table=size").first?.contains("requires a value") == true)
        #expect(problems("stick=on src", "stick-table=type string").first?.contains("use ip") == true)
        #expect(problems("stick=on src", "stick-table=size 5 size 6").first?.contains("given twice") == true)
    }
}
