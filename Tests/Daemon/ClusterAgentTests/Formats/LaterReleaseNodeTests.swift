import AdminAPI
import ClusterModel
import ClusterSetup
import Consensus
import Foundation
import Guard
import LinuxIO
import LoadBalancerModel
import NodeCore
import Primitives
import ReplicatedState
import Store
import TestSupport
import Testing
import Timeline

@testable import ClusterAgent

/// The files of a node of each release after the first, with the values that its made-by.sh gave them.
@Suite
final class LaterReleaseNodeTests {
    private let root: TemporaryDirectory
    private var paths: AgentPaths { AgentPaths(state: "\(root)/var/lib/haven", run: "\(root)/run/haven") }

    init() throws {
        root = try TemporaryDirectory()
    }

    @Test(arguments: Fixture.allCases.dropFirst())
    func `Snapshot and log give the cluster that the release reported`(release: Fixture) throws {
        try release.unpack(into: root.path)
        let directory = StateDirectory(path: paths.state)
        let recovered = try DurableStore.open(in: directory).recover()
        let durable = try #require(DurableState(recovered, StoreSeal.load(from: directory, for: recovered)))
        let snapshot = try #require(durable.snapshot)
        var state: ClusterState = try #require(WireCodec.codec.decodeState(snapshot.data))
        #expect(durable.violation() == nil && WireCodec.encode(state) == snapshot.data)
        for entry in durable.log where entry.index > snapshot.lastIndex {
            guard case .command(let bytes) = entry.payload else { continue }
            let command: Command = try #require(WireCodec.codec.decodeCommand(bytes))
            #expect(WireCodec.encode(command) == bytes)
            _ = state.apply(command)
        }
        let status = try JSONDecoder().decode(StatusView.self, from: Data(release.text("status.json").utf8))
        #expect(WireCodec.digest(state) == UInt64(status.digest, radix: 16))
        #expect(state.version == status.version && state.protocolLevel == release.protocolLevel)
        let added: [String] = release == .second ? [] : ["tls", "synced"]
        #expect(state.configuration.listeners.map(\.name) == ["public", "page"] + added + ["api"])
        if release.protocolLevel >= 4 {
            #expect(state.certificates?.count == 2 && state.configuration.sync != nil)
            #expect(state.configuration.notifyScripts?.count == 1 && state.configuration.properties.fenceGrace == 8000)
        }
        if release.protocolLevel >= 5 {
            let properties = state.configuration.properties
            #expect(properties.lastNodeServes == true && properties.heartbeatFallback == true)
        }
        if release.protocolLevel >= 6 {
            #expect(state.configuration.properties.refusesUnsafeStop == true)
            #expect(state.configuration.groups?.map(\.name) == ["Batch", "Edge"])
            #expect(state.standingOrders?.contains { $0.resource == "Batch" && $0.kind == .ban } == true)
        }
        #expect(state.assignments["Worker"]?.node == NodeID(1))
        #expect(state.fences[NodeID(3)]?.outcome == .verified)
        #expect(state.keptVersions?.entries.map(\.version).max() == status.version)
    }

    @Test(arguments: Fixture.allCases.dropFirst())
    func `Every event and every decision is read`(release: Fixture) throws {
        try release.unpack(into: root.path)
        let directory: String = paths.state + "/timeline"
        let name: String = try #require(FileManager.default.contentsOfDirectory(atPath: directory).first)
        let lines: Int = try String(contentsOfFile: "\(directory)/\(name)", encoding: .utf8).count { $0 == "\n" }
        var timeline = TimelineFile(directory: directory, name: name)
        let records: [TimelineRecord] = timeline.load()
        #expect(lines > 0 && records.count == lines)
        let store = DecisionStore(paths.decisions)
        let files: Int = try FileManager.default.contentsOfDirectory(atPath: paths.decisions).count
        #expect(files > 0 && store.entries().compactMap { store.decision($0.number) }.count == files)
    }

    @Test(arguments: Fixture.allCases.dropFirst())
    func `The identity, the lease and the guard's list are read`(release: Fixture) throws {
        try release.unpack(into: root.path)
        #expect(try Data(Identity.load(paths.identity).encoded()) == Data(contentsOf: URL(filePath: paths.identity)))
        let lease = try LeaseWord.open(path: paths.lease)
        let times: [Fixture: [Int]] = [
            .second: [2_446_058_882_898, 2_444_372_156_178, 2_456_058_882_898],
            .third: [2_381_792_947_271, 2_380_124_495_560, 2_399_792_947_271],
            .fourth: [2_435_488_039_299, 2_433_233_147_158, 2_453_488_039_299],
            .fifth: [1_111_444_589_901, 1_109_045_928_030, 1_129_444_589_901],
        ]
        let stored: [Instant] = [lease.end, lease.lastPass, lease.retention].compactMap { $0 }
        #expect(stored.map { Int($0.nanoseconds) } == times[release])
        guard case .list(let list) = GuardList.read(paths.guardList) else { throw CocoaError(.fileReadCorruptFile) }
        let added: [String] = release.protocolLevel >= 6 ? ["10.99.0.41", "10.99.0.42", "10.99.9.40"] : []
        #expect(list.addresses.map(\.description).sorted() == ["10.99.0.40"] + added && list.others.contains("Worker"))
    }
}
