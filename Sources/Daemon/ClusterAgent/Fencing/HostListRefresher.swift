import ClusterModel
import FenceRunner
import LinuxIO
import NodeCore
import Primitives
import Recovery
import ReplicatedState
import Supervision

/// Has the fence runner ask devices for their nodes and passes the answers to the core.
///
/// The leader asks all of them. Other nodes ask only those from which the leader gets no list.
final class HostListRefresher {
    private let runner: FenceRunner
    private let inbox: Mailbox<AgentNews>
    private var watch: HostListWatch = HostListWatch()
    private var followed: (version: ConfigurationVersion, isLeading: Bool)?
    private var nodes: [NodeName] = []
    private var recorded: [String: FenceHosts]?

    init(runner: FenceRunner, inbox: Mailbox<AgentNews>) {
        self.runner = runner
        self.inbox = inbox
    }

    /// When `tick` is due.
    var nextDeadline: Instant? { watch.nextDeadline }

    func follow(_ state: ClusterState, isLeading: Bool, feed: (NodeInput) -> Void) {
        let hasNewAnswers: Bool = !isLeading && recorded != state.fenceHosts
        recorded = state.fenceHosts
        guard hasNewAnswers || followed?.version != state.version || followed?.isLeading != isLeading else { return }
        followed = (state.version, isLeading)
        nodes = state.configuration.nodes.map(\.name)
        var asked: ClusterConfiguration = state.configuration
        if !isLeading { asked.fenceDevices.removeAll { recorded?[$0.name]?.isMissing != true } }
        let mayAsk: Bool = isLeading || state.protocolLevel >= FenceMessage.protocolLevel
        watch.follow(asked, isLeading: mayAsk, now: Clock.monotonic())
        // An answer that was proposed for the previous version of the configuration has been discarded.
        for answer in watch.answers { feed(.fenceHosts(answer.device, answer.hosts)) }
    }

    func askAgain(_ devices: [String]) { watch.askAgain(devices, now: Clock.monotonic()) }

    func tick(now: Instant) {
        for device in watch.takeDue(now: now) {
            let request: HostRequest = HostRequest(device, nodes: nodes, known: recorded?[device.name]?.nodes ?? [])
            runner.hosts(request) { [inbox] hosts in inbox.put(.fenceHosts(device: device.name, hosts)) }
        }
    }

    func ended(_ device: String, _ hosts: FenceHosts, feed: (NodeInput) -> Void) {
        watch.ended(device, hosts, now: Clock.monotonic())
        for answer in watch.answers where answer.device.name == device {
            feed(.fenceHosts(answer.device, answer.hosts))
        }
    }
}
