import Foundation

/// The state of each peer of a DRBD 9 resource, by host name.
struct DRBDPeers {
    private struct Status: Decodable {
        let connections: [Connection]
    }

    private struct Connection: Decodable {
        let name: String
        let volumes: [Volume]

        enum CodingKeys: String, CodingKey {
            case name
            case volumes = "peer_devices"
        }
    }

    private struct Volume: Decodable {
        let disk: String
        let isClient: Bool

        enum CodingKeys: String, CodingKey {
            case disk = "peer-disk-state"
            case isClient = "peer-client"
        }
    }

    private let connections: [Connection]

    /// Reads the output of `drbdsetup status RESOURCE --json`.
    init?(_ text: String) {
        guard let all: [Status] = try? JSONDecoder().decode([Status].self, from: Data(text.utf8)), all.count == 1
        else { return nil }
        connections = all[0].connections
    }

    var upToDate: [String] { hosts { $0.disk == "UpToDate" } }
    /// The peers that are configured without a disk, unlike those whose disk has failed.
    var clients: [String] { hosts(\.isClient) }
    var connectedClients: [String] { hosts { $0.isClient && $0.disk == "Diskless" } }
    var areUpToDateOrClients: Bool { hosts { $0.isClient || $0.disk == "UpToDate" }.count == connections.count }

    private func hosts(_ condition: (Volume) -> Bool) -> [String] {
        connections.filter { !$0.volumes.isEmpty && $0.volumes.allSatisfy(condition) }.map(\.name)
    }
}
