public import ClusterModel
public import LoadBalancerModel
public import Primitives
public import ReplicatedState
public import StandbyChecks

/// What an operator's command asks of the agent of its own node, which forwards to the leader what the leader decides.
///
/// `declaration` gives the route of each request, and `AdminQuery` the type of its reply.
public enum AdminRequest: Hashable, Codable, Sendable {
    /// Everything about the cluster: answered by `AdminResponse.status`.
    case status
    /// The configuration with its version, secrets masked, as the leader has it, so that it holds every change that was
    /// answered before, or as this node has it while there is no leader: answered by `AdminResponse.configuration`.
    case configuration
    /// About the kept versions of the configuration: answered by `AdminResponse.versions`.
    case versions(VersionQuery)
    /// A change: answered by `AdminResponse.done` once it is committed. With `expected`, only if the configuration
    /// still has that version, which makes a change of several steps safe against others.
    case edit(ConfigurationEdit, expected: ConfigurationVersion?)
    /// Like `edit`, but refused unless the definitions that it adds or changes pass `ChangeChecks` on this node. A dry
    /// run changes nothing, and is answered by `AdminResponse.checks`.
    case checkedEdit(ConfigurationEdit, expected: ConfigurationVersion?, dryRun: Bool)
    /// Moves a resource to a node, or away from where it is: answered by `done` when it runs there. With an end it
    /// prefers that node until then.
    case move(resource: ResourceName, to: NodeName?, for: OrderEnd? = nil)
    /// Keeps a resource from a node, or from where it is, until that end or `clear`.
    case ban(resource: ResourceName, node: NodeName?, for: OrderEnd?)
    /// Ends what operators ordered about the place of a resource.
    case clear(resource: ResourceName)
    /// Ends the bans and temporary moves of a resource on one node.
    case clearOnNode(resource: ResourceName, node: NodeName)
    /// Restarts a resource, a group or a clone, on one node or wherever it runs: answered by `done` once that is committed.
    case restart(resource: ResourceName, node: NodeName?)
    /// Lets the stops that the next request causes, and those that wait already, go without a drain.
    case skipDrain(DrainScope)
    /// Forgets failures, of one resource or of all, on one node or on all.
    case cleanup(resource: ResourceName?, node: NodeName?)
    /// Like `cleanup`, and probes the resource, or all, again on every node.
    case refresh(resource: ResourceName?, node: NodeName?)
    /// Stops the agents of all nodes and leaves the resources running; answered like `stop`.
    case stopLeavingResources
    /// Powers a node off and verifies it: answered by `done` when it is off.
    case fence(node: NodeName)
    /// States, in the place of a fence device, that a lost node is off: what it held is recovered at once.
    case confirmOff(node: NodeName)
    /// Lets this node go on alone where the voters that would be needed are gone for ever: these nodes are dead, says the
    /// operator. Answered by `done` when it is about to.
    case unblock(dead: [NodeName])
    /// Who votes, who is heard, what is missing: answered by `AdminResponse.quorum`.
    case quorumStatus
    /// The times that derive from the profile: answered by `AdminResponse.timing`.
    case timing
    /// The links of this node: answered by `AdminResponse.links`.
    case linkStatus
    /// How the rotation of the cluster's secret stands: answered by `AdminResponse.keys`.
    case keyStatus
    /// Hands out a new generation of the cluster's secret; with `force`, without waiting for nodes that are away.
    case rotateKey(force: Bool)
    /// Ends the generations before the one in use; with `force`, although nodes are away that may know no other.
    case retireKey(force: Bool)
    /// Makes a token with which one machine becomes that node: answered by `AdminResponse.token`.
    case token(node: NodeName)
    /// What a failover of a node, or of the active one, would move, and what speaks against it: answered by
    /// `AdminResponse.failover`.
    case failoverCheck(node: NodeName?)
    /// Why a resource runs where it does, or nowhere: answered by `AdminResponse.placement`.
    case placement(ResourceName)
    /// What would run where if something were otherwise: answered by `AdminResponse.forecast`.
    case forecast(Supposition)
    /// What the leaders of all nodes decided, or what this node did when it led: answered by `AdminResponse.history`.
    case history(everyNode: Bool)
    /// Events from this node's copy of the timeline: answered by `AdminResponse.timeline`.
    case timeline(TimelineQuery)
    /// One of these decisions with all that the leader looked at: answered by `AdminResponse.decision`.
    case decision(DecisionNumber, everyNode: Bool)
    /// Listeners and servers, all or one, as the proxy of this node or those of all nodes see them: answered by
    /// `AdminResponse.loadBalancer`.
    case loadBalancerStatus(listener: String?, everyNode: Bool)
    /// What the proxy of this node did lately and why, of all listeners or one, the newest exchanges up to a number:
    /// answered by `AdminResponse.exchanges`.
    case exchanges(listener: String?, last: Int)
    /// Recent access log lines of this node's proxy: answered by `AdminResponse.accessLog`.
    case accessLog(LogLineQuery)
    /// A query about the proxy of the named node: answered as that query is.
    case onNode(NodeName, NodeQuery)
    /// Which clients of a listener stay with which server, the newest entries up to a number: answered by
    /// `AdminResponse.stickTable`.
    case stickTable(listener: String, last: Int)
    /// The stored certificates, and this node's certificate files: answered by `AdminResponse.certificates`.
    case certificates
    /// Adds or replaces a certificate, which the sender has verified.
    indirect case storeCertificate(StoredCertificate)
    /// Removes a stored certificate; without `force`, only if no `crt` covers its path.
    case removeCertificate(path: String, force: Bool)
    /// About fence devices and agents: answered by `AdminResponse.fencing`.
    case fencing(FencingQuestion)
    /// Delivers a test alert to the named alerts or recipients, or to all: answered by `AdminResponse.alertTest`.
    /// Each node first waits briefly for that version of the configuration.
    case testAlerts(names: [String], version: ConfigurationVersion, everyNode: Bool)
    /// About resource agents: answered by `AdminResponse.resourceAgents`.
    case resourceAgents(ResourceAgentQuestion)
    /// Has the agent of a resource start it on this node without the cluster, which must have left it to the operator, stopped:
    /// answered by `AdminResponse.agentRun`.
    case debugStart(ResourceName)
    /// A piece of one node's part of `haven report`: answered by `AdminResponse.reportPiece`.
    case reportPiece(ReportQuery)
    /// What the leader has still to do: answered by `AdminResponse.settlement`.
    case settlement
    /// What this node has still to do: answered by `AdminResponse.nodeProgress`.
    case nodeProgress
    /// The current sessions on the other reachable nodes: answered by `AdminResponse.serverSessions`.
    case peerSessions
    /// Has every reachable node repeat its start checks: answered by `done` once they have reported, or have taken too long.
    case checkStarts
    /// A standby's query to the holder of a resource: answered by `AdminResponse.startObservation`.
    case observeStart(ObservationRequest)
    /// What resource agents ask about the cluster: answered by `AdminResponse.facts`.
    case facts
    /// Takes over what a resource agent says of nodes: answered by `done` at once, with or without a leader. It gets into the
    /// log as soon as there is one, but not before `delay` is over, within which more may come.
    case note([AttributeChange], delay: Milliseconds)
    /// Writes down what the resource agents of a node have said: what that node's agent asks the leader for `note`.
    case record([AttributeChange], AttributeBatch)
    /// Sets initial attributes for those of the resources that do not exist yet.
    case seedAttributes(AgentState, resources: [ResourceName])
    /// Bars or allows the promotion of a resource on a node; answered once that is committed.
    case updatePromotionBars(PromotionBar.Update)
    /// Has the leader end a node's standby after `StandbyLimit.duration`, unless this request is repeated.
    case limitStandby(NodeName)
    /// Gives a stopped or fenced node a new identity, so that another host can join with its name and settings.
    case replaceNode(NodeName, addresses: [IPAddress])
    /// Has all nodes forget where a client of a listener went, or all of them.
    case clearSticks(listener: String, client: IPAddress?)
    /// Adds entries to the stick table of a listener on all nodes. They replace the entries of the same clients.
    case storeSticks(listener: String, entries: [StickEntryView])
    /// Ends the agent's work on this node, or on every node, in order: resources are stopped or moved first.
    ///
    /// For every node it is answered once each has taken the order; a failure of the kind `failed` names those that did
    /// not answer, and the others stop nevertheless.
    case stop(everyNode: Bool)
    /// Has another node's agent end its work, in order; answered once that agent has taken the order.
    case stopNode(NodeName)
    /// Records that all nodes are being stopped, so that nobody is powered off or loses its vote for it, and has those
    /// that hear it stop: what the agents ask each other for `stop` on every node.
    case stopAll
}

extension AdminRequest {
    /// An edit that changes nothing, and is answered once every earlier change is decided.
    public static var barrier: AdminRequest { .edit(.setMaintenance(nodes: [], maintenance: false), expected: nil) }
}
