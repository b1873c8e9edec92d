import ClusterModel
import Consensus
import Primitives
import ReplicatedState
import Synchronization

@testable import NodeCore

let (n1, n2, n3) = (NodeID(1), NodeID(2), NodeID(3))

func at(_ seconds: Int64) -> Instant { Instant(nanoseconds: seconds * 1_000_000_000) }

func origin(_ number: UInt64) -> RequestOrigin { RequestOrigin(id: Random128(high: 0, low: number), node: n1, uid: 0) }

/// Three nodes, each with a BMC of its own.
func threeNodes(level: UInt8 = ProtocolLevel.newest) -> ClusterState {
    var configuration = ClusterConfiguration(
        name: "test",
        nodes: (1...3).map { Node(id: NodeID($0), name: "n\($0)", addresses: []) }
    )
    configuration.properties.stonithEnabled = true
    configuration.fenceDevices = (1...3).map {
        FenceDevice(name: "bmc\($0)", agent: "fence_ipmilan", targets: ["n\($0)": ""])
    }
    return ClusterState(configuration: configuration, level: level)
}

func fenceRecord(_ incarnation: Incarnation, _ outcome: FenceOutcome) -> FenceRecord {
    var record = FenceRecord(incarnation: incarnation, reason: "lost", orderedAt: 0)
    record.outcome = outcome
    return record
}

func session(_ incarnation: Incarnation) -> PeerRegistry.Session {
    PeerRegistry.Session(incarnation: incarnation, id: SessionID(high: 0, low: incarnation), level: 3)
}

/// Encodes a value as its index in a table, padded to `length` bytes.
func tableCodec(length: Int = 1) -> CommandCodec {
    final class Table<Value: Sendable>: Sendable {
        let values = Mutex<[Value]>([])

        func add(_ value: Value) -> UInt8 {
            values.withLock {
                $0.append(value)
                return UInt8(truncatingIfNeeded: $0.count - 1)
            }
        }

        func value(_ bytes: [UInt8]) -> Value? { bytes.first.map { index in values.withLock { $0[Int(index)] } } }
    }
    let (commands, states) = (Table<Command>(), Table<ClusterState>())
    return CommandCodec(
        encodeCommand: { Array(repeating: commands.add($0), count: length) },
        decodeCommand: { commands.value($0) },
        encodeState: { [states.add($0)] },
        decodeState: { states.value($0) },
        digest: { $0.version }
    )
}

extension CommandCodec {
    func entry(_ index: LogIndex, term: Term = 1, _ change: Change) -> LogEntry {
        LogEntry(index: index, term: term, payload: .command(encodeCommand(Command(change: change, proposedAt: 0))))
    }
}

/// The effects that these tests look at, in a form that can be compared.
enum Seen: Hashable {
    case answer(UInt64, ChangeOutcome)
    case event(NodeEvent)
    case check(UInt64, [NodeID])
    case powerOn(NodeID, [String])
    case deferKills(Instant)
    case rejoin(UInt64)
    case left
    case mustStop
    case other

    init(_ effect: NodeEffect) {
        switch effect {
        case .answer(let request, let outcome): self = .answer(request.low, outcome)
        case .event(let event): self = .event(event)
        case .checkFenceDevices(let number, let checks): self = .check(number, checks.map(\.node))
        case .powerOn(let node, let devices): self = .powerOn(node, devices.map(\.name))
        case .deferKills(let until): self = .deferKills(until)
        case .rejoin(let branch): self = .rejoin(branch.id)
        case .left: self = .left
        case .mustStop: self = .mustStop
        default: self = .other
        }
    }
}

func effects(_ body: (inout [NodeEffect]) -> Void) -> [Seen] {
    var effects: [NodeEffect] = []
    body(&effects)
    return effects.map(Seen.init)
}
