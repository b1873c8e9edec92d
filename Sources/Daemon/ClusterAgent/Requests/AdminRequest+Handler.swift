import AdminAPI
import ClusterModel
import Consensus
import LinuxIO
import NodeCore
import Primitives
import Recovery
import ReplicatedState
import RequestCore

extension AdminRequest {
    /// The handler of every request.
    ///
    /// The switch must have no `default`, so that a request without a handler does not compile.
    var handler: RequestHandler {
        switch self {
        // The receiving node.
        case .timing: .immediate { .timing($0.statusBuilder.timing()) }
        case .nodeProgress: .immediate { .nodeProgress(NodeProgress(core: $0.core, proxy: $0.proxy.progress)) }
        case .keyStatus: .immediate { .keys(KeyView($0.core)) }
        case .linkStatus: .immediate { .links($0.links.allViews($0.core.state.configuration)) }
        case .stickTable(let name, let last): .immediate { $0.sticks.table(of: name, last: last, core: $0.core) }
        case .storeSticks(let name, let entries): .immediate { $0.sticks.store(entries, in: name, core: $0.core) }
        case .clearSticks(let name, let client): .immediate { $0.sticks.clear(name, client: client, core: $0.core) }
        case .reportPiece(let query): .immediate { $0.reports.answer(query) }
        case .facts: .immediate { .facts($0.facts) }
        case .token(let node): .immediate { $0.membership.issueToken(for: node, core: $0.core) }
        case .quorumStatus: .local { $0.answerQuorumStatus(reply: $1.reply) }
        case .timeline(let query): .local { $0.timeline.answer(query, reply: $1.reply) }
        case .versions(let query): .local { $0.answerVersions(query, uid: $1.uid, reply: $1.reply) }
        case .certificates: .local { $0.answerCertificates(reply: $1.reply) }
        case .exchanges(let name, let last): .local { $0.loadBalancer.exchanges(name, last: last, reply: $1.reply) }
        case .accessLog(let request): .local { $0.loadBalancer.accessLog(request, reply: $1.reply) }
        case .resourceAgents(let query):
            .local { $0.resources.operations.answer(query, level: $0.core.state.protocolLevel, $1.reply) }
        case .debugStart(let resource): .local { $0.debugStart(resource, uid: $1.uid, reply: $1.reply) }
        case .note(let changes, let delay): .local { $0.setAttributes(changes, delay: delay, reply: $1.reply) }
        case .stopNode(let name): .local { $0.stopNode(name, uid: $1.uid, reply: $1.reply) }
        case .unblock(let dead): .local { $0.unblock(dead, uid: $1.uid, reply: $1.reply) }
        case .checkedEdit(let edit, let expected, let dryRun):
            .local { $0.check(edit, expected: expected, dryRun: dryRun, $1) }

        // The leader.
        case .status: .leaderQuery { $0.answerStatus(to: $1) }
        case .forecast(let supposition): .leaderQuery { $0.answerForecast(supposition, to: $1) }
        case .configuration: .query { .configuration($0.core.state.configuration, version: $0.core.state.version) }
        case .settlement:
            .query { .settlement(SettlementAnswer(core: $0.core, isQuorate: $0.statusBuilder.isQuorate).view()) }
        case .failoverCheck(let node): .query { FailoverCheck(core: $0.core, now: Clock.monotonic()).answer(node) }
        case .placement(let resource): .query { PlacementAnswer(core: $0.core).answer(resource) }

        case .edit, .move, .ban, .restart, .skipDrain, .clear, .clearOnNode, .cleanup, .refresh, .fence, .confirmOff,
            .limitStandby, .replaceNode, .rotateKey, .retireKey, .stopLeavingResources, .stopAll, .record,
            .seedAttributes, .updatePromotionBars, .storeCertificate, .removeCertificate:
            .change

        // All nodes.
        case .loadBalancerStatus(let name, let everyNode):
            .allNodes(
                own: { $0.gatherLoadBalancerStatus(name, everyNode: everyNode, uid: $1.uid, reply: $1.reply) },
                peer: { $0.respond($0.loadBalancer.status(name), id: $1.id, to: $1.peer) }
            )
        case .peerSessions:
            .allNodes(own: { $0.gatherSessions(uid: $1.uid, reply: $1.reply) }, peer: { $0.countSessions(for: $1) })
        case .checkStarts:
            .allNodes(own: { $0.checkStarts(uid: $1.uid, reply: $1.reply) }, peer: { $0.checkStarts(for: $1) })
        case .observeStart(let request):
            .allNodes(
                own: { $1.reply(.failed(AdminFailure(.refused, "only another node can ask for an observation"))) },
                peer: {
                    let reply: AdminReply = $0.reply(to: $1.peer, id: $1.id)
                    $0.standby.observe(request, id: $1.id, core: $0.core, proxy: $0.proxy, reply: reply)
                }
            )
        case .onNode(let name, let query):
            .allNodes(
                own: { $0.ask(name, query, uid: $1.uid, reply: $1.reply) },
                peer: { $0.route(query.request, uid: $1.uid, reply: $0.reply(to: $1.peer, id: $1.id)) }
            )
        case .history, .decision:
            .allNodes(
                own: { $0.history.lookUp(self, for: .operator(self, uid: $1.uid, reply: $1.reply)) },
                peer: {
                    $0.history.lookUp(self, id: $1.id, for: $1.peer, properties: $0.core.state.configuration.properties)
                }
            )
        case .testAlerts(let names, let version, let everyNode):
            .allNodes(
                own: { $0.testAlerts(names, version: version, everyNode: everyNode, uid: $1.uid, reply: $1.reply) },
                peer: { $0.testAlerts(names, version: version, id: $1.id, for: $1.peer) }
            )
        case .stop(let everyNode):
            .allNodes(own: { $0.stop(everyNode: everyNode, uid: $1.uid, reply: $1.reply) }, peer: { $0.stop(for: $1) })
        case .fencing(.check(let devices)):
            .allNodes(
                own: { $0.fencing.answer(.check(devices: devices), status: $0.statusBuilder, reply: $1.reply) },
                peer: { loop, _ in loop.fencing.monitor(.askAgain(devices), feed: loop.feed) }
            )
        case .fencing(.setPower(let name, let isOn)):
            .local { $0.fencing.setPower(of: name, isOn: isOn, core: $0.core, reply: $1.reply) }
        // The other fencing queries are local.
        case .fencing(let query): .local { $0.fencing.answer(query, status: $0.statusBuilder, reply: $1.reply) }
        }
    }
}
