public import LoadBalancerModel
public import Primitives
public import RuleLanguage

/// One change of the configuration by an operator; the whole change is made or none of it.
public enum ConfigurationEdit: Hashable, Codable, Sendable {
    /// Sets a cluster-wide setting.
    case setProperty(ClusterProperty)
    /// Sends nodes into standby or brings them back.
    case setStandby(nodes: [NodeName], standby: Bool)
    /// Takes nodes into maintenance or ends it.
    case setMaintenance(nodes: [NodeName], maintenance: Bool)
    /// Adds a machine, which joins afterwards; number 0 asks for the next one that nobody had.
    case addNode(Node)
    /// Takes a machine out of the cluster, with the constraints that name it; fence devices forget it.
    case removeNode(NodeName)
    /// Says whether a machine votes, runs resources, or both.
    case setRole(node: NodeName, NodeRole)
    /// Replaces the heartbeat addresses of nodes.
    case setAddresses([NodeName: [IPAddress]])
    /// Sets attributes of a machine; an empty value takes one away.
    case setAttributes(node: NodeName, [String: String])
    /// Says how much room a machine has, by kind; 0 takes a kind away, which is the same as none.
    case setNodeUtilization(node: NodeName, [String: Int])

    /// Adds a resource.
    case createResource(Resource)
    /// Changes a resource of the same name.
    case replaceResource(Resource)
    /// Changes several resources, and how they are cloned if that is given.
    case replaceResources([Resource], ResourceClone?)
    /// Deletes a resource and the constraints that name it.
    case deleteResource(ResourceName)
    /// Lets resources run, or keeps them stopped.
    case setEnabled(resources: [ResourceName], enabled: Bool)
    /// Lets the cluster act on resources, or leaves them to the operator.
    case setManaged(resources: [ResourceName], managed: Bool)
    /// Says how much room a resource needs on its node, by kind; 0 takes a kind away.
    case setResourceUtilization(resource: ResourceName, [String: Int])

    /// Puts resources into a group, which may be new, and takes them out of the one that they were in.
    case addToGroup(group: ResourceName, resources: [ResourceName], place: GroupPlace)
    /// Takes resources out of a group, all where none is named.
    case removeFromGroup(group: ResourceName, resources: [ResourceName])

    /// Runs copies of a resource on many nodes; takes the place of an earlier clone of it.
    case cloneResource(ResourceClone)
    /// Adds a resource of which copies run on many nodes.
    case createClone(Resource, ResourceClone)
    /// Runs a resource on one node at a time again, by its own name or that of its clone.
    case uncloneResource(ResourceName)

    /// States how much a resource wants a node; replaces an earlier statement about the same two.
    case addLocation(
        resource: ResourceName,
        node: NodeName,
        score: Score,
        id: String?,
        discovery: ResourceDiscovery? = nil
    )
    /// States how much a resource wants to be where another is; each of them may be about a role.
    case addColocation(
        resource: ResourceName,
        with: ResourceName,
        score: Score,
        id: String?,
        withRole: FollowedRole? = nil,
        influence: Bool? = nil,
        role: ConstraintRole? = nil
    )
    /// States which of two resources is acted on first.
    case addOrder(
        first: ResourceName,
        then: ResourceName,
        OrderKind,
        symmetrical: Bool,
        id: String?,
        firstAction: OrderAction = .start,
        thenAction: OrderAction = .start,
        requireAll: Bool? = nil
    )
    /// States how much a resource wants the nodes whose attributes match a rule; one without an id gets one.
    case addLocationRule(LocationRule)
    /// States in which order several resources start; one without an id gets one.
    case addOrderSet(OrderSet)
    /// States that several resources run together or apart; one without an id gets one.
    case addColocationSet(ColocationSet)
    /// Deletes a location, colocation or order constraint by its id.
    case deleteConstraint(id: String)
    /// Adds, replaces or deletes a node check.
    case nodeCheck(AttachmentEdit<NodeCheck>)
    /// Adds, replaces or deletes a notify script.
    case notifyScript(AttachmentEdit<NotifyScript>)

    /// Adds a fence device.
    case createFenceDevice(FenceDevice)
    /// Changes a fence device of the same name; a masked secret keeps what is there.
    case replaceFenceDevice(FenceDevice)
    /// Deletes a fence device.
    case deleteFenceDevice(String)
    /// Uses fence devices, or does not.
    case setFenceDevices([String], enabled: Bool)
    /// Says which devices power a node off together, and when they are tried; the level must be new.
    case addFencingLevel(FencingLevel)
    /// Forgets the levels of a node or of all, of one number or of all.
    case removeFencingLevels(node: NodeName?, number: Int?)

    /// Adds a listener.
    case createListener(Listener)
    /// Changes a listener of the same name.
    case replaceListener(Listener)
    /// Deletes a listener with its servers.
    case deleteListener(String)
    /// Adds a server behind a listener.
    case addServer(listener: String, Server)
    /// Changes a server of the same name.
    case replaceServer(listener: String, Server)
    /// Removes a server.
    case removeServer(listener: String, server: String)
    /// Changes a server's weight, its state, or both.
    case setServer(listener: String, server: String, weight: Int?, state: ServerAdminState?)
    /// Sends a server no new clients, and after a time none at all.
    case drainServer(listener: String, server: String, ServerDrain)
    /// Sends the servers of a name no new clients, behind these listeners or behind all that have one; with a drain,
    /// after a time none at all. Those in maintenance stay there.
    case drainServers(named: String, listeners: [String], ServerDrain?)
    /// Calls drains off, also those that have ended; likewise.
    case undrainServers(named: String, listeners: [String])

    /// Adds or replaces a listener or pool, together with files that its rules read.
    case storeListener(Listener, files: [RuleFile])
    /// Adds or replaces files that rules read.
    case storeRuleFiles([RuleFile])
    /// Removes a file that no rule reads.
    case removeRuleFile(String)
    /// Adds or replaces a user, and creates the list if necessary; a masked password keeps the stored one.
    case storeUser(list: String, UserList.User)
    /// Removes a user, or for nil a list that no rule names.
    case removeUser(list: String, user: String?)

    /// Adds or replaces an alert; a masked secret keeps the stored one.
    case storeAlert(Alert)
    /// Deletes alerts, and recipients of any alert.
    case deleteAlerts([String], recipients: [String])

    /// Makes the whole configuration this one: `apply`. Nodes stay as they are where the file names none, and can only
    /// be named, not added or removed; masked secrets keep what is there.
    case replaceAll(ClusterConfiguration)
}
