import AdminAPI
import CLinux
import ClusterModel
import ClusterSetup
import FenceProtocol
import FenceRunner
import LinuxIO
import NodeCore
import Primitives
import Recovery
import ReplicatedState
import RequestCore
import Supervision

/// Executes the core's fence actions, and monitors the fence devices.
///
/// Results reach the core through `feed`.
final class FenceCoordinator {
    private let fences: FenceDesk
    private let links: PeerLinks
    private let inbox: Mailbox<AgentNews>
    private var watch: FenceWatch
    /// The version of the configuration that the watch has.
    private var watchedVersion: ConfigurationVersion?
    private var watchedHosts: [String: FenceHosts]?
    private var watchedMisreadings: [String: [NodeID]]?
    private var watchedUUIDs: [NodeID: String]?
    private var checks: DeviceChecks = DeviceChecks()
    let hostLists: HostListRefresher

    init(_ parts: AgentParts) {
        fences = parts.fences
        links = parts.links
        inbox = parts.inbox
        watch = FenceWatch(node: parts.identity.node)
        hostLists = HostListRefresher(runner: parts.fences.runner, inbox: parts.inbox)
    }

    /// When `tick` is due.
    var nextDeadline: Instant? { .earlier(watch.nextDeadline, hostLists.nextDeadline) }

    func tick(now: Instant, feed: (NodeInput) -> Void) {
        hostLists.tick(now: now)
        monitor(.tick, feed: feed)
    }

    /// Starts fencing a node, if it is still configured.
    func fence(_ node: NodeID, _ incarnation: Incarnation, plan: FencingPlan, configuration: ClusterConfiguration) {
        guard let name = configuration.node(node)?.name else {
            inbox.put(.input(.fenceEnded(node: node, incarnation: incarnation, failure: "the node was removed")))
            return
        }
        let timeout: Duration = configuration.properties.stonithTimeout.duration
        fences.fence(node, named: name, incarnation: incarnation, plan: plan, timeout: timeout)
    }

    func readPower(_ query: PowerQuery, of name: NodeName, by plan: FencingPlan) {
        fences.runner.readPower(of: name, by: plan) { [inbox] in inbox.put(.input(.powerRead(query, isOff: $0))) }
    }

    func powerOn(_ node: NodeID, named name: NodeName, by devices: [FenceDevice]) {
        fences.powerOn(node, named: name, by: devices)
    }

    /// Switches another node off or on for a failover test; the core learns of it as of a real loss of power.
    func setPower(of name: NodeName, isOn: Bool, core: NodeCore, reply: @escaping AdminReply) {
        guard let node: NodeID = core.otherNode(named: name) else { return reply(.failed(.noOtherNode(name, core))) }
        let plan: FencingPlan = core.state.usableLevels(for: node)
        guard !plan.isEmpty else {
            return reply(.failed(AdminFailure(.refused, "\(name) has no fence device", remedy: "haven stonith create")))
        }
        inbox.put(.warning("switching \(name) \(isOn ? "on" : "off") for a failover test"))
        let timeout: Duration = core.state.configuration.properties.stonithTimeout.duration
        fences.setPower(of: node, named: name, isOn: isOn, by: plan, timeout: timeout) {
            [version = core.state.version] in
            guard let failure: String = $0 else { return reply(.done(version: version, notes: [])) }
            let text: String = "\(name) could not be switched \(isOn ? "on" : "off"): \(failure)"
            reply(.failed(AdminFailure(.failed, text, remedy: "see haven stonith check on this node")))
        }
    }

    /// Makes no further attempt to fence that incarnation.
    func withdraw(_ node: NodeID, _ incarnation: Incarnation) { fences.withdraw(node, incarnation: incarnation) }

    /// Ends the fence of that incarnation now.
    func abort(_ node: NodeID, _ incarnation: Incarnation) { fences.abort(node, incarnation: incarnation) }

    /// Starts the device checks that the core requested.
    func check(_ checks: [FenceCheck], number: UInt64, configuration: ClusterConfiguration) {
        let timeout: Duration = configuration.properties.stonithTimeout.duration
        fences.check(number: number, checks, timeout: timeout, name: configuration.name(of:))
    }

    /// Monitors the devices of this configuration from now on.
    func follow(_ state: ClusterState, isLeading: Bool, feed: (NodeInput) -> Void) {
        hostLists.follow(state, isLeading: isLeading, feed: feed)
        if state.version != watchedVersion || state.systemUUIDs != watchedUUIDs {
            watchedUUIDs = state.systemUUIDs
            var uuids: [NodeName: String] = [:]
            for node in state.configuration.nodes { uuids[node.name] = state.systemUUIDs?[node.id] }
            fences.runner.expect(NodeIdentities(uuids))
        }
        guard
            state.version != watchedVersion || state.fenceHosts != watchedHosts
                || state.misreadings != watchedMisreadings
        else { return }
        (watchedVersion, watchedHosts, watchedMisreadings) = (state.version, state.fenceHosts, state.misreadings)
        var misreading: [NodeID: Set<String>] = [:]
        for node in state.configuration.nodes { misreading[node.id] = state.misreadingDevices(for: node) }
        monitor(.configuration(state.fencingConfiguration), feed: feed)
        monitor(.misreading(misreading), feed: feed)
        report(checks, feed: feed)
    }

    /// Passes the checks to the core with this node's DMI UUID, which the kernel serves from memory.
    private func report(_ latest: DeviceChecks, feed: (NodeInput) -> Void) {
        let bytes: [UInt8] = (try? Descriptor.open("/sys/class/dmi/id/product_uuid", O_RDONLY).read(upTo: 64)) ?? []
        let text: String = String(decoding: bytes, as: UTF8.self).filter { !$0.isWhitespace }
        var current: DeviceChecks = latest
        current.systemUUID = SystemUUID(text)?.description ?? ""
        guard current != checks else { return }
        checks = current
        feed(.deviceChecks(current))
    }

    /// Gives the device watch one input and executes its effects.
    func monitor(_ input: FenceWatch.Input, feed: (NodeInput) -> Void) {
        if case .askAgain(let devices) = input { hostLists.askAgain(devices) }
        var effects: [FenceWatch.Effect] = []
        watch.receive(input, now: Clock.monotonic(), wallClock: Clock.wallMilliseconds(), into: &effects)
        for effect in effects {
            switch effect {
            case .check(let number, let device, let nodes, let timeout):
                fences.check(number: number, DeviceCheckup(device, nodes: nodes, timeout: timeout))
            case .changed(let checks): report(checks, feed: feed)
            }
        }
    }

    /// Asks peers, which may have stopped checking a device, to check it again.
    ///
    /// The request is sent once. If it is lost, the peer's own next check or the operator repeats it.
    func requestChecks(of device: FenceDevice, from peers: [NodeID]) {
        for peer in peers {
            guard let id = try? SystemRandom.random128() else { return }
            links.send(.request(id, .fencing(.check(devices: [device.name])), uid: 0), to: peer, now: Clock.monotonic())
        }
    }

    func answer(_ query: FencingQuestion, status: StatusBuilder, reply: @escaping AdminReply) {
        if case .check(let devices) = query { hostLists.askAgain(devices) }
        FenceQueries(status: status, runner: fences.runner, inbox: inbox).answer(query, reply: reply)
    }

    func shutDown() { fences.shutDown() }
}
