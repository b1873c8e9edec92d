import ClusterModel
import Primitives
import Recovery
import ReplicatedState
import Testing

@testable import NodeCore

@Suite
struct LocalAddressesTests {
    private let address: IPAddress
    private let resource: Resource
    private let empty: ClusterState
    private let configured: ClusterState

    init() throws {
        address = try #require(IPAddress("10.0.0.30"))
        resource = Resource(
            name: "vip",
            kind: .virtualIP(VirtualIP(address: address, prefixLength: 24, interface: nil))
        )
        var configuration = ClusterConfiguration(name: "site", nodes: [])
        empty = ClusterState(configuration: configuration)
        configuration.resources = [resource]
        configured = ClusterState(configuration: configuration)
    }

    private func started(_ state: ClusterState, inheriting inherited: InheritedAddresses = .init()) -> LocalAddresses {
        var addresses = LocalAddresses()
        addresses.start(state, inheriting: inherited, now: .zero)
        return addresses
    }

    private func run(_ kind: OperationKind, id: UInt64, in addresses: inout LocalAddresses) {
        addresses.begin(
            Operation(id: id, kind: kind, resource: resource, timeout: .seconds(1)),
            isAssignedElsewhere: false
        )
    }

    @Test
    func `An address that was there before the cluster is neither silenced nor removed until it is adopted`() {
        var addresses = started(configured)
        addresses.endRetention()
        #expect(addresses.table.states == [address: .foreign])
        run(.start, id: 1, in: &addresses)
        #expect(addresses.table.states == [address: .answering(.instruction)])
    }

    @Test(arguments: [false, true])
    func `A missing address is silenced, unless another cluster manager moves it`(isTheirs: Bool) {
        var addresses = started(configured)
        addresses.follow(managers: isTheirs ? ["vip": "keepalived"] : [:], configured)
        addresses.noteMissing([address])
        #expect(addresses.table.states == [address: isTheirs ? .foreign : .absent])
    }

    @Test
    func `An inherited address that the replayed log lacks stays silent until it is removed`() {
        var addresses = started(empty, inheriting: InheritedAddresses(managed: [address]))
        #expect(addresses.table.states == [address: .silent])
        addresses.catchUp()
        #expect(addresses.table.states == [address: .expired])
        addresses.noteMissing([address])
        #expect(addresses.table.states == [:])
    }

    @Test(arguments: [
        (OperationOutcome.succeeded, AddressState.absent), (.failed("busy"), .silent),
        (.cancelled, .answering(.instruction)),
    ])
    func `An address answers until its stop has ended`(outcome: OperationOutcome, expected: AddressState) {
        var addresses = started(configured)
        run(.start, id: 1, in: &addresses)
        run(.stop, id: 2, in: &addresses)
        addresses.end(1, .succeeded)
        #expect(addresses.table.states == [address: .answering(.stop)])
        addresses.end(2, outcome)
        #expect(addresses.table.states == [address: expected])
    }

    @Test(arguments: [AddressRule.silence, .fence])
    func `Only the fence rule has an overtime without end`(rule: AddressRule) {
        var addresses = started(configured, inheriting: InheritedAddresses(answering: [address: rule]))
        addresses.renew(until: at(3))
        addresses.expire(now: at(3))
        #expect(addresses.table.answers(for: address, at: at(3)))
        addresses.expire(now: at(4))
        #expect(addresses.table.answers(for: address, at: at(4)) == (rule == .fence))
    }

    @Test(arguments: [false, true])
    func `Addresses are retained only if the kernel silences them`(isEnforced: Bool) {
        var addresses = LocalAddresses()
        addresses.isEnforced = isEnforced
        addresses.retain(until: at(16))
        #expect(addresses.table.retentionEnd == (isEnforced ? at(16) : nil))
    }
}
