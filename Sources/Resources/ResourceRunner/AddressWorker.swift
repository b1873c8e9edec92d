internal import ClusterModel
internal import Primitives
internal import Recovery
internal import Supervision

/// The thread for virtual IPs, which uses only netlink and packet sockets: no disk, name service or child process.
final class AddressWorker {
    enum Message: Sendable {
        case run(Operation, VirtualIP)
        case cancel(UInt64)
        case follow([ResourceName: VirtualIP], floating: Set<IPAddress>)
        case findConflicts(VirtualIP, @Sendable ([AddressConflict]) -> Void)
        case findObstacle(VirtualIP, @Sendable (String?) -> Void)
        case probeOwners([Resource])
        case announceAgain
        case keepAnnouncing(Bool)
        case shutDown
    }

    private let addresses: AddressOperations
    private let running: RunningOperations
    private let owners: OwnerProbes

    init(_ addresses: AddressOperations) {
        self.addresses = addresses
        owners = OwnerProbes(addresses)
        running = RunningOperations(sink: addresses.sink)
    }

    func receive(_ message: Message) {
        switch message {
        case .run(let operation, let virtual):
            running.run(operation) { finish in addresses.run(operation, virtual) { finish($0, nil) } }
        case .cancel(let number): running.cancel(number)
        case .follow(let configured, let floating): addresses.follow(configured, floating: floating)
        case .findConflicts(let virtual, let completion): addresses.findConflicts(with: virtual, completion: completion)
        case .findObstacle(let virtual, let completion): completion(addresses.obstacle(toStartOf: virtual))
        case .probeOwners(let resources): owners.probe(resources)
        case .announceAgain: addresses.announceAgain()
        case .keepAnnouncing(let keeps): addresses.keepAnnouncing(keeps)
        case .shutDown: addresses.loop.stop()
        }
    }
}
