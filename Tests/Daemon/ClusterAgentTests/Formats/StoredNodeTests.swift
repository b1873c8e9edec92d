import AdminAPI
import ClusterModel
import ClusterSetup
import Consensus
import Foundation
import Guard
import LinuxIO
import LoadBalancerModel
import Logging
import NodeCore
import Primitives
import ReplicatedState
import Store
import TestSupport
import Testing

@testable import ClusterAgent

/// The files of a node of aee1648, with the values that Tests/Fixtures/aee1648/made-by.sh gave them.
@Suite
final class StoredNodeTests {
    private let root: TemporaryDirectory
    private var paths: AgentPaths { AgentPaths(state: "\(root)/var/lib/haven", run: "\(root)/run/haven") }
    private var directory: StateDirectory { StateDirectory(path: paths.state) }

    init() throws {
        root = try TemporaryDirectory()
        try Fixture.first.unpack(into: root.path)
    }

    private func durable() throws -> DurableState {
        let recovered = try DurableStore.open(in: directory).recover()
        return try #require(DurableState(recovered, StoreSeal.load(from: directory, for: recovered)))
    }

    /// The snapshot, with the log applied to it.
    private func replayed() throws -> ClusterState {
        let durable = try durable()
        let snapshot = try #require(durable.snapshot)
        var state = try #require(WireCodec.codec.decodeState(snapshot.data))
        #expect(state.configuration.properties.stonithTimeout == 50_000)
        for entry in durable.log where entry.index > snapshot.lastIndex {
            guard case .command(let bytes) = entry.payload else { continue }
            let command = try #require(WireCodec.codec.decodeCommand(bytes))
            #expect(WireCodec.encode(command) == bytes)
            _ = state.apply(command)
        }
        return state
    }

    @Test
    func `Snapshot and log give the cluster that was stored`() throws {
        let state = try replayed()
        let configuration = state.configuration
        #expect(String(WireCodec.digest(state), radix: 16) == "fb3f17de918cb809", "as haven status showed it")
        #expect(state.version == 29 && state.protocolLevel == 2 && state.keys?.current == 2)
        #expect(configuration.properties.stonithTimeout == 55_000 && configuration.properties.profile == .wan)
        #expect(configuration.nodes.map(\.name) == ["ctl1", "ctl2", "ctl3"])
        #expect(configuration.nodes.map(\.attributes) == [["room": "east"], nil, nil])
        #expect(configuration.resources.map(\.name) == ["Address", "Worker", "Cache", "Store", "Volume", "Export"])
        #expect(configuration.resources.filter { !$0.enabled }.map(\.name) == ["Export"])
        #expect(configuration.locations.map(\.score) == [.infinity])
        #expect(configuration.fenceDevices.map { $0.parameters["ip"] } == (1...3).map { "10.99.2.20\($0)" })
        #expect(configuration.fenceDevices.allSatisfy { ($0.secrets["password"] ?? .masked) != .masked })
        #expect(configuration.fencingLevels?.map(\.devices) == [["bmc2"]])
        #expect(configuration.listeners.map { $0.servers.map(\.weight) } == [[1, 2, 3, 1], [1]])
        #expect(state.assignments["Address"]?.node == NodeID(1))
        #expect(state.standingOrders?.map(\.resource).sorted() == ["Export", "Volume"])
    }

    @Test
    func `Vote, voters and identity are those of the node`() throws {
        let durable = try durable()
        #expect(durable.violation() == nil)
        #expect(durable.term == 3 && durable.votedFor == NodeID(1) && durable.snapshot?.voters != nil)
        #expect(try DurableStore.open(in: directory).beginIncarnation() == 3)
        let identity = try Identity.load(paths.identity)
        #expect(identity.clusterName == "pinned" && identity.own?.addresses.map(\.description) == ["10.99.1.11"])
        #expect(try identity.secretBytes().count == 32)
        #expect(try Data(identity.encoded()) == Data(contentsOf: URL(filePath: paths.identity)))
    }

    @Test
    func `Every decision is read`() throws {
        let store = DecisionStore(paths.decisions)
        let entries = store.entries()
        #expect(entries.count == 13 && entries.first?.number.description == "1.1")
        #expect(entries.compactMap { store.decision($0.number) }.count == entries.count)
    }

    @Test
    func `What the old agent left in the run directory is read`() throws {
        #expect(try "\(AgentParts.machineLife(paths))" == "0f4941e4e6daf74adbe1d5adf40e75f5")
        let lease = try LeaseWord.open(path: paths.lease)
        #expect(lease.end?.nanoseconds == 1_308_105_024_633 && lease.lastPass.nanoseconds == 1_305_955_290_778)
        guard case .list(let list) = GuardList.read(paths.guardList) else { throw CocoaError(.fileReadCorruptFile) }
        #expect(list.addresses.map(\.description) == ["10.99.0.40"] && list.others.contains("Worker"))
        let names = NameTable(try String(contentsOfFile: paths.proxySocket + ".names", encoding: .utf8))
        #expect(names.addresses.mapValues(\.description) == ["localhost": "127.0.0.1"])
    }

    enum NewerFile: CaseIterable {
        case storeFormat, entryKind, factFormat, snapshot, identityFormat, identityBranch
    }

    private func editIdentity(_ change: (String) -> String) throws {
        let text = try String(contentsOfFile: paths.identity, encoding: .utf8)
        try change(text).write(toFile: paths.identity, atomically: false, encoding: .utf8)
    }

    /// Changes the node's files as a newer version might, and returns the path of the changed one.
    private func make(_ file: NewerFile) throws -> String {
        let recovered = try DurableStore.open(in: directory).recover()
        var batch = DurableBatch()
        switch file {
        case .identityFormat:
            try editIdentity { _ in #"{"format":3,"member":{}}"# }
            return paths.identity
        case .identityBranch:
            try editIdentity { #"{"branch":"02ff","# + $0.dropFirst() }
            return paths.identity
        case .storeFormat:
            // `user_version` is the four bytes at offset 60 of an SQLite file.
            var bytes = try Data(contentsOf: URL(filePath: paths.database))
            bytes[63] = 2
            try bytes.write(to: URL(filePath: paths.database))
            return paths.database
        case .entryKind:
            let term = recovered.vote.term
            batch.entries = [StoredEntry(index: recovered.lastIndex + 1, term: term, kind: 9, payload: [1])]
        case .factFormat: batch.facts = ["deaths": [2, 0]]
        case .snapshot:
            batch.snapshot = recovered.snapshot
            batch.snapshot?.payload = try StoreSeal.load(from: directory, for: recovered).seal(Array("{}".utf8))
        }
        try DurableStore.open(in: directory).write(batch)
        return paths.database
    }

    /// Why the agent does not start; `havend` exits with 78 for an `AgentRefusal`.
    private func refusal() throws -> String {
        var options = AgentOptions()
        (options.paths, options.realtime) = (paths, false)
        let error = #expect(throws: AgentRefusal.self) { _ = try AgentParts(options: options, log: Logger(label: "")) }
        return try #require(error).description
    }

    @Test(arguments: NewerFile.allCases)
    func `A file of a newer version is refused as that, and never called damaged`(file: NewerFile) throws {
        let path = try make(file)
        let message = try refusal()
        #expect(message.hasPrefix("\(path) was written by a newer version of Haven"))
        #expect(message.hasSuffix("install the newer version on this node again"))
        #expect(!message.contains("damaged") && !message.contains("destroy"))
    }

    @Test
    func `Another node's key is not taken for a newer version`() throws {
        try directory.write(Array(1...32), to: .key)
        #expect(try refusal().contains("was not encrypted with \(directory.path(of: .key))"))
    }

    @Test
    func `A rejoin request that cannot be read is refused before the store is put aside`() throws {
        try Data(#"{"future":1}"#.utf8).write(to: URL(filePath: paths.rejoin))
        #expect(try refusal().hasPrefix("\(paths.rejoin) cannot be read"))
        #expect(try replayed().version == 29)
    }
}
