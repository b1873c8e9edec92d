import Bytes
import Primitives
import Readiness
import ResourceRunner

/// What nodes tell each other about virtual IPs.
enum NetworkMessage: Hashable {
    /// A part of the sender's list of long-lived connections.
    case connections(ConnectionBucket)
    /// Another host answers for an address of the sender.
    case conflict(AddressConflict)
    /// Only from `ProbeReport.protocolLevel` on.
    case probe(ProbeReport)

    /// The lowest protocol level of a session in which it can be sent.
    static let level: UInt8 = 3

    /// Reads a message.
    init(parsing reader: inout ByteReader) throws(WireError) {
        switch try reader.readUInt8() {
        case 1:
            let index: UInt8 = try reader.readUInt8()
            let count: Int = Int(try reader.readUInt8())
            guard count <= ConnectionBucket.capacity else { throw .invalid("connection count") }
            var connections: [TrackedConnection] = []
            for _ in 0..<count {
                let length: Int = Int(try reader.readUInt8())
                let server: Endpoint = Endpoint(
                    address: try Self.address(length, &reader),
                    port: try reader.readUInt16()
                )
                let client: Endpoint = Endpoint(
                    address: try Self.address(length, &reader),
                    port: try reader.readUInt16()
                )
                connections.append(TrackedConnection(server: server, client: client))
            }
            self = .connections(ConnectionBucket(index: index, connections: connections))
        case 2:
            let address: IPAddress = try Self.address(Int(try reader.readUInt8()), &reader)
            self = .conflict(AddressConflict(address: address, hardwareAddress: try reader.readBytes(6)))
        case 3:
            let length: Int = Int(try reader.readUInt8())
            let address: IPAddress = try Self.address(length, &reader)
            guard let result = ProbeReport.Result(rawValue: try reader.readUInt8()) else { throw .invalid("result") }
            var report: ProbeReport = ProbeReport(address: address, result: result)
            let count: Int = Int(try reader.readUInt8())
            guard count <= ProbeReport.mostHosts else { throw .invalid("host count") }
            for _ in 0..<count { report.hosts.append(try Self.address(length, &reader)) }
            self = .probe(report)
        default: throw .invalid("network message kind")
        }
    }

    /// Writes a message.
    func encode(into writer: inout ByteWriter) {
        switch self {
        case .connections(let bucket):
            writer.write([1, bucket.index, UInt8(bucket.connections.count)])
            for connection in bucket.connections {
                writer.write(UInt8(connection.server.address.bytes.count))
                for end in [connection.server, connection.client] {
                    writer.write(end.address.bytes)
                    writer.write(end.port)
                }
            }
        case .probe(let report):
            writer.write([3, UInt8(report.address.bytes.count)] + report.address.bytes)
            writer.write([report.result.rawValue, UInt8(report.hosts.count)] + report.hosts.flatMap(\.bytes))
        case .conflict(let conflict):
            writer.write([2, UInt8(conflict.address.bytes.count)] + conflict.address.bytes + conflict.hardwareAddress)
        }
    }

    private static func address(_ length: Int, _ reader: inout ByteReader) throws(WireError) -> IPAddress {
        guard let address = IPAddress(bytes: try reader.readBytes(length)) else { throw .invalid("address length") }
        return address
    }
}
