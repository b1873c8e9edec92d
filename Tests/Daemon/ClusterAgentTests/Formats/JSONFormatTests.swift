import AdminAPI
import Alerting
import ClusterSetup
import Foundation
import LoadBalancerModel
import NodeCore
import ProxyControl
import ReplicatedState
import TestSupport
import Testing
import Timeline

@testable import ClusterAgent

/// What a release stored or sent as JSON is read today, and nothing of it is lost when it is written again.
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

    private static let firstFormats: [Format] = [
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

    private static let secondFormats: [Format] = [
        Format("peer-timeline", TimelineMessage.self),
        Format("peer-alerts", AlertMessage.self),
        Format("proxy-drain-request", DrainQuery.self),
        Format("proxy-drain", DrainReport.self),
        Format("proxy-log-lines-request", LogLineQuery.self),
        Format("proxy-log-lines", LogLineReport.self),
        Format("proxy-log-file", LogFileOffer.self),
        Format("proxy-shutdown-sessions", SessionShutdown.self),
    ]

    private static let thirdFormats: [Format] = [
        Format("proxy-table-request", TableQuery.self),
        Format("proxy-table", TablePage.self),
    ]

    private static let fourthFormats: [Format] = [
        Format("peer-fence", FenceMessage.self),
        Format("proxy-draining-sessions", DrainingSessions.self),
    ]

    static func formats(of release: Fixture) -> [Format] {
        switch release {
        case .first: firstFormats
        case .second: firstFormats + secondFormats
        case .third: firstFormats + secondFormats + thirdFormats
        case .fourth, .fifth: firstFormats + secondFormats + thirdFormats + fourthFormats
        }
    }

    @Test(arguments: Fixture.allCases.flatMap { release in formats(of: release).map { (release, $0) } })
    func `Every value is read and written again without loss`(release: Fixture, format: Format) throws {
        try release.record(format.file, format.samples)
        let lines = try release.lines(format.file)
        try #require(lines.count >= 2)
        for (index, line) in lines.enumerated() {
            let place: Comment = "\(format.file):\(index + 1)"
            let written = try format.rewrite(line)
            let losses = try JSONValue(line).losses(in: JSONValue(written))
            #expect(losses == [], place)
            if format.isExact, losses.isEmpty { #expect(written == line, place) }
        }
    }

    @Test(arguments: Fixture.allCases)
    func `Every file of values is checked`(release: Fixture) throws {
        let files = try FileManager.default.contentsOfDirectory(atPath: release.directory + "/values")
        #expect(Set(files.map { "values/\($0)" }) == Set(Self.formats(of: release).map(\.file)))
    }

    @Test(arguments: Fixture.allCases)
    func `Every kind of log entry of a release is among its fixtures`(release: Fixture) throws {
        func kind(_ command: Command) -> Substring { "\(command.change)".prefix { $0 != "(" } }
        let stored = try release.lines("values/log-entry.jsonl").map {
            try #require(WireCodec.codec.decodeCommand(Array($0.utf8)))
        }
        let current = try Sampler.samples(of: Command.self).filter { $0.change.level <= release.protocolLevel }
        let counts: [Fixture: Int] = [.first: 25, .second: 30, .third: 39, .fourth: 40, .fifth: 45]
        #expect(Set(stored.map(kind)).count == counts[release])
        #expect(Set(current.map(kind)).subtracting(stored.map(kind)) == [], "a new kind needs a new protocol level")
    }

    @Test(arguments: Fixture.allCases)
    func `The digests that nodes compare are those of the release`(release: Fixture) throws {
        let digests = try release.lines("values/snapshot.jsonl").map { line in
            String(WireCodec.digest(try #require(WireCodec.codec.decodeState(Array(line.utf8)))), radix: 16)
        }
        try release.record("digests.txt") { digests }
        #expect(try digests == release.lines("digests.txt"))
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
