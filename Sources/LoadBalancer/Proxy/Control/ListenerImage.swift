import Balancing
import CLinux
import HTTP1
import LinuxIO
import LoadBalancerModel
import Primitives
import ProxyControl
import RuleLanguage
import Rules

/// What the loops are told of one listener; places in it count from its own beginning.
///
/// It is kept until something about the listener changes, for there may be a thousand others in each table.
struct ListenerImage {
    private(set) var frontend: FrontendEntry
    private(set) var pool: PoolEntry
    /// Its servers with their numbers, in the order of configuration.
    private(set) var servers: [(number: Int32, entry: ServerEntry)] = []
    private(set) var rows: [ServerRow] = []
    private(set) var weights: [UInt16] = []
    private(set) var sequence: [UInt16] = []
    private(set) var points: [RingPoint] = []
    private(set) var text: [UInt8] = []
    private(set) var contexts: [TLSContext] = []
    /// The limits of its servers.
    private(set) var limits: [ServerPlaces.Rule] = []
    private let errors: ErrorCounts

    /// Describes a listener as it is now.
    init(_ live: LiveListener, errors: ErrorCounts) {
        self.errors = errors
        let configuration = live.planned.listener
        frontend = FrontendEntry(configuration)
        frontend.probes = live.clientProbes
        pool = PoolEntry(configuration)
        frontend.name = append(configuration.name)
        if configuration.mode == .http, let cookie = configuration.cookie { use(cookie) }
        pool.stick = live.stick
        pool.rowCount = Int32(live.servers.count)
        let conditions = live.servers.map(\.condition)
        let candidates = zip(live.servers, conditions).map { server, condition in
            ActiveServers.Candidate(condition, isBackup: server.configuration.isBackup)
        }
        let steady = ActiveServers.weights(candidates, allBackups: configuration.allBackups)
        let shares = SlowStart.shares(steady, sixteenths: live.servers.map(\.sixteenths))
        for (index, server) in live.servers.enumerated() {
            let (share, isUsable) = (shares[index], conditions[index].isUsable)
            let cookie = configuration.cookieValue(of: server.configuration)
            let value = append(cookie ?? "")
            let isWithdrawn: Bool = server.node == .draining
            let endsSessions: Bool = configuration.endsSessions(of: server.configuration, conditions[index])
            // The end of a drain is the end for every client, `option persist` or not.
            let mayForce = configuration.persist == true && !server.isDrained && !isWithdrawn && !endsSessions
            let isForced = mayForce && !isUsable && !server.node.isGone
            rows.append(
                ServerRow(
                    cookieOffset: UInt32(value.start),
                    cookieLength: UInt16(value.count),
                    isUsable: isUsable || isForced,
                    isEligible: share > 0,
                    isForced: isForced
                )
            )
            weights.append(UInt16(share))
            var own = serverEntry(server)
            own.probes = live.serverProbes
            own.computesName = own.isEncrypted && own.serverName.count == 0 && configuration.rules?.serverSNI != nil
            // One that was told of a client serves nobody else.
            own.reuse =
                own.header != nil || own.portOffset != nil ? .never : ConnectionReuse(configuration.reuse ?? .always)
            if let rule = configuration.cookie {
                let line = rule.setCookie(value: cookie)
                own.setCookie = append(line.text)
                own.beforeDates = Int32(line.beforeDates)
                own.cookieValue = value
            }
            own.isUsable = isUsable || isForced
            // A server that is marked down for good reason will answer as little as one whose node is gone.
            own.isLost = server.node == .lost || endsSessions
            own.sparesSessions = server.sparesSessions && !endsSessions
            if let silence: SilenceWatch = server.silence { own.suspicion = silence.suspicion }
            servers.append((server.id, own))
        }
        pool.isLimited = live.isLimited
        limits = live.limits(shares: shares)
        contexts += live.encryption.compactMap(\.context)
        pool.method = Self.method(configuration)
        sequence = RoundRobin.sequence(weights: shares)
        pool.sequenceCount = Int32(sequence.count)
        pool.eligible = Int32(shares.count { $0 > 0 })
        // A late connection to the former active server would be a second writer.
        pool.leavesDownServers = pool.redispatches || live.isActiveBackup && pool.eligible > 0
        pool.whyNobody = pool.eligible > 0 ? .noServer : Self.whyNobody(live.servers)
        if pool.method.isByHash { pool.usualPick = .hash }
        if [.sourceRing, .pathRing, .keyRing].contains(pool.method) {
            addRing(live.servers, shares, isSteady: shares == steady)
        }
    }

    private mutating func use(_ cookie: CookiePersistence) {
        pool.hasCookie = true
        pool.cookieName = append(cookie.name)
        pool.cookie = CookieRule(cookie)
    }

    /// Why none of its servers takes new clients.
    private static func whyNobody(_ servers: [LiveServer]) -> AnswerReason {
        if servers.isEmpty { return .noServer }
        let down = servers.filter { $0.condition.status == .down }
        if down.isEmpty { return .serversInMaintenance }
        if down.allSatisfy({ $0.node == .unresolved }) { return .serversUnresolved }
        return down.allSatisfy { $0.node == .lost } ? .serversLost : .serversDown
    }

    private mutating func addRing(_ servers: [LiveServer], _ shares: [Int], isSteady: Bool) {
        // Growing shares are in sixteenths, and a unit of weight has sixteen points: others keep theirs.
        points = HashRing.points(
            zip(servers, shares).map { ($0.configuration.name, $1) },
            pointsPerWeight: isSteady ? HashRing.pointsPerWeight : 1
        )
        pool.pointCount = Int32(points.count)
    }

    private static func method(_ configuration: Listener) -> PickMethod {
        let isRing = configuration.hashType == .consistent
        // Listeners with the same servers must agree on the writer, whichever thread picks it.
        if configuration.sticksTogether { return .first }
        if configuration.rules?.balanceHash != nil { return isRing ? .keyRing : .keyMap }
        switch configuration.balance {
        case .roundRobin, .staticRoundRobin: return .sequence
        case .leastConnections: return .leastLoaded
        case .first: return .first
        case .random: return .twoRandom
        case .source: return isRing ? .sourceRing : .sourceMap
        // Without HTTP there is no path; such a listener is refused before.
        case .uri where configuration.mode != .http: return .sequence
        case .uri: return isRing ? .pathRing : .pathMap
        }
    }

    private mutating func serverEntry(_ server: LiveServer) -> ServerEntry {
        var entry = ServerEntry()
        if let path = server.configuration.path {
            // A path that is too long leaves it without a family, and so unreachable.
            if let address = SocketAddress(listenerPath: path) { entry.path = append(address) }
            entry.family = entry.path.count > 0 ? AF_UNIX : 0
            return finish(&entry, server)
        }
        let address = SocketAddress(server.configuration.endpoint)
        entry.family = address.family
        entry.addressLength = address.length
        entry.portOffset = server.configuration.portOffset.map { Int32(clamping: $0) }
        address.withRaw { raw, length in
            for index in 0..<min(Int(length), 28) {
                entry.address[index] = raw.load(fromByteOffset: index, as: UInt8.self)
            }
        }
        return finish(&entry, server)
    }

    /// Adds what is the same wherever the server is.
    private mutating func finish(_ entry: inout ServerEntry, _ server: LiveServer) -> ServerEntry {
        entry.isEncrypted = server.configuration.tls != nil
        entry.multiplexes = frontend.isHTTP && server.configuration.mayUseHTTP2
        entry.assumesHTTP2 = entry.multiplexes && server.configuration.httpProtocol == .h2
        entry.hasPreface = entry.isEncrypted || entry.multiplexes
        entry.tls = keep(server.tls)
        if let name = server.configuration.tls?.serverName { entry.serverName = append(name + "\0") }
        entry.header = server.configuration.sendProxy
        entry.label = append(server.configuration.name)
        entry.way = server.way
        entry.sessions = server.sessions
        entry.name = StickServer.number(of: server.configuration.name)
        entry.cutsTunnels = server.isDrained && server.configuration.drain?.cuts == true
        if let observe = server.configuration.observe {
            entry.errors = errors.base + Int(server.id)
            entry.errorLimit = UInt32(clamping: observe.errorLimit ?? Observation.usualErrorLimit)
            entry.observesAnswers = observe.layer == .layer7
        }
        return entry
    }

    /// The context as the loops see it.
    private mutating func keep(_ context: TLSContext?) -> OpaquePointer? {
        if let context { contexts.append(context) }
        return context?.pointer
    }

    private mutating func append(_ address: SocketAddress) -> TextRange {
        let start = text.count
        address.withRaw { raw, length in text += UnsafeRawBufferPointer(start: raw, count: Int(length)) }
        return TextRange(start: Int32(start), count: Int32(text.count - start))
    }

    private mutating func append(_ more: String) -> TextRange {
        let start = text.count
        text += Array(more.utf8)
        return TextRange(start: Int32(start), count: Int32(text.count - start))
    }
}

extension FrontendEntry {
    /// All but the TLS context and the effects of a drain.
    init(_ configuration: Listener) {
        isHTTP = configuration.mode == .http
        forwardsFor = configuration.mode == .http && configuration.forwardFor
        reachesSharedServer = configuration.sticksTogether
        forwardsProto = configuration.forwardsProto
        inspectDelay = configuration.rules?.inspectDelay?.count ?? 0
        keepsClients = configuration.connectionMode != .close
        closesServers = configuration.connectionMode ?? .keepAlive != .keepAlive
        buffersRequests = configuration.buffersRequests == true
        heads = configuration.headBounds
        streams = Int32(clamping: configuration.streamsPerConnection ?? Listener.defaultStreamsPerConnection)
        maxConnections = Int32(clamping: configuration.maxConnections)
        sessionRateLimit = Int32(clamping: configuration.sessionRateLimit ?? 0)
        client = configuration.timeouts.client.count
        clientFin = configuration.timeouts.clientFin?.count ?? 0
        request = configuration.timeouts.httpRequest.count
        keepAlive = (configuration.timeouts.httpKeepAlive ?? configuration.timeouts.httpRequest).count
    }
}

extension PoolEntry {
    /// What does not depend on its servers.
    init(_ configuration: Listener) {
        forwardsFor = configuration.mode == .http && configuration.forwardFor
        closesServers = configuration.connectionMode ?? .keepAlive != .keepAlive
        repairsResponses = configuration.acceptsInvalidResponses == true
        pretendsKeepAlive = configuration.pretendsKeepAlive == true
        abortsOnClose = configuration.abortsOnClose == true
        prefersLastServer = configuration.prefersLastServer == true
        redispatches = configuration.redispatch
        retries = Int32(configuration.retries)
        redispatchInterval = Int32(clamping: configuration.redispatchInterval ?? -1)
        if let words = configuration.retryOn { retryOn = RetryCauses(words) }
        sticksTogether = configuration.sticksTogether
        sticksByRules = configuration.stick?.key == .rules
        connect = configuration.timeouts.connect.count
        server = configuration.timeouts.server.count
        serverFin = configuration.timeouts.serverFin?.count ?? 0
        let isPerSide: Bool = configuration.mode != .http || configuration.timeouts.isTunnelPerSide == true
        tunnel = (configuration.timeouts.tunnel ?? (isPerSide ? nil : ListenerTimeouts.usualTunnel))?.count
        queue = (configuration.timeouts.queue ?? configuration.timeouts.connect).count
        turnAround = RetryPolicy.turnAround(connectTimeout: configuration.timeouts.connect).count
    }
}
