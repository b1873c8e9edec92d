import AdminAPI
import ClusterSetup
import Foundation
import LoadBalancerModel
import NodeCore
import ProxyControl
import ReplicatedState
import TestSupport
import Testing

@testable import ClusterAgent

/// What aee1648 stored or sent as JSON is read today, and nothing of it is lost when it is written again.
@Suite
struct JSONFormatTests {
    struct Format: CustomTestStringConvertible, Sendable {
        let testDescription: String
        /// Whether not even a key may be added: nodes compare digests of these bytes.
        let isExact: Bool
        let rewrite: @Sendable (String) throws -> String
        let samples: @Sendable () throws -> [String]
        var file: String { "values/\(testDescription).jsonl" }

        init<Value: Codable & SendableMetatype>(_ name: String, _ type: Value.Type, isExact: Bool = false) {
            testDescription = name
            self.isExact = isExact
            rewrite = { try Self.text(WireJSON.decode(type, from: Array($0.utf8))) }
            samples = { try Sampler.samples(of: type, separatesCases: type == AdminResponse.self).map(Self.text) }
        }

        private static func text(_ value: some Encodable) throws -> String {
            String(decoding: try WireJSON.encode(value), as: UTF8.self)
        }
    }

    static let formats = [
        Format("log-entry", Command.self, isExact: true),
        Format("snapshot", ClusterState.self, isExact: true),
        Format("identity", Identity.self),
        Format("rejoin", BranchRecord.self),
        Format("peer-actions", OrderSheet.self),
        Format("peer-report", NodeReport.self),
        Format("peer-contacts", ContactList.self),
        Format("request", AdminRequest.self),
        Format("response", AdminResponse.self),
        Format("proxy-hello", ProxyHello.self),
        Format("proxy-sockets", ListeningPlace.self),
        Format("proxy-plan", ProxyPlan.self),
        Format("proxy-plan-change", PlanChange.self),
        Format("proxy-result", PlanResult.self),
        Format("proxy-status-request", StatusQuery.self),
        Format("proxy-status", ProxyStatus.self),
        Format("proxy-exchanges-request", ExchangeQuery.self),
        Format("proxy-exchanges", ExchangeReport.self),
        Format("proxy-stick-update", StickUpdate.self),
        Format("proxy-stick-news", StickNews.self),
        Format("proxy-leave", ProxyLeave.self),
    ]

    @Test(arguments: formats)
    func `Every value is read and written again without loss`(format: Format) throws {
        try Fixture.record(format.file, format.samples)
        let lines = try Fixture.lines(format.file)
        try #require(lines.count >= 2)
        for (index, line) in lines.enumerated() {
            let place: Comment = "\(format.file):\(index + 1)"
            let written = try format.rewrite(line)
            let losses = try JSONValue(line).losses(in: JSONValue(written))
            #expect(losses == [], place)
            if format.isExact, losses.isEmpty { #expect(written == line, place) }
        }
    }

    @Test
    func `Every file of values is checked`() throws {
        let files = try FileManager.default.contentsOfDirectory(atPath: Fixture.directory + "/values")
        #expect(Set(files.map { "values/\($0)" }) == Set(Self.formats.map(\.file)))
    }

    @Test
    func `Every kind of log entry up to protocol level 2 is among the fixtures`() throws {
        func kind(_ command: Command) -> Substring { "\(command.change)".prefix { $0 != "(" } }
        let stored = try Fixture.lines("values/log-entry.jsonl").map {
            try #require(WireCodec.codec.decodeCommand(Array($0.utf8)))
        }
        let current = try Sampler.samples(of: Command.self).filter { $0.change.level <= 2 }
        #expect(Set(stored.map(kind)).count == 25)
        #expect(Set(current.map(kind)).subtracting(stored.map(kind)) == [], "a new kind needs a new protocol level")
    }

    @Test
    func `The digests that nodes compare are those of aee1648`() throws {
        let digests = try Fixture.lines("values/snapshot.jsonl").map { line in
            String(WireCodec.digest(try #require(WireCodec.codec.decodeState(Array(line.utf8)))), radix: 16)
        }
        try Fixture.record("digests.txt") { digests }
        #expect(try digests == Fixture.lines("digests.txt"))
    }

    @Test
    func `Samples hold every case and property of a type, also of a recursive one`() throws {
        enum Colour: String, Codable { case red, green }
        indirect enum Tree: Codable {
            case pair(Tree, Tree)
            case leaf(colour: Colour?, weights: [String: Int])
        }
        let texts = try Sampler.samples(of: Tree.self).map { String(decoding: WireCodec.encode($0), as: UTF8.self) }
        let empty = #"{"leaf":{"weights":{}}}"#
        #expect(
            texts == [
                #"{"pair":{"_0":\#(empty),"_1":\#(empty)}}"#,
                #"{"leaf":{"colour":"red","weights":{"key":1}}}"#,
                #"{"leaf":{"colour":"green","weights":{"key":1}}}"#,
                #"{"pair":{"_0":\#(empty),"_1":\#(empty)}}"#,
            ]
        )
    }
}
