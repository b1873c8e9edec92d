import LoadBalancerModel
import Primitives
import RuleLanguage

/// Answers the engine from a configuration instead of a running proxy.
///
/// Listeners are numbered by their position.
final class ImaginedHost: RuleHost {
    /// The first of the ports that clients usually connect from.
    private static let clientPort: UInt16 = 32_768

    private let setting: DryRun
    private let cache: PatternCache = PatternCache()
    private(set) var source: ConnectionEnd?
    let destination: ConnectionEnd?
    var isTLS: Bool = false
    var serverName: [UInt8]?
    let chosenServerName: [UInt8]? = nil
    let processID: Int64 = 0
    let canCompress: Bool = true
    private let connection: Variables = Variables()
    private let request: Variables = Variables()
    private var tables: [Int32: CounterStore] = [:]
    private var tracked: [Int: (table: Int32, entry: CounterStore.Entry)] = [:]
    private var countedTrackers: Set<Int> = []
    private(set) var wasAskedForPassword: Bool = false

    init(_ setting: DryRun, _ request: ImaginedRequest) {
        self.setting = setting
        let (from, to): ([UInt8], [UInt8]) = (request.source.bytes, request.destination.address.bytes)
        source = ConnectionEnd(address: HostAddress(from.span), port: Self.clientPort)
        destination = ConnectionEnd(address: HostAddress(to.span), port: request.destination.port)
    }

    var hostName: [UInt8] { Array(setting.hostName.utf8) }
    var wallClock: Int64 { setting.wallClock }

    func owner(_ index: Int) -> RuleOwner {
        let listener: Listener = setting.listeners[index]
        let rules: CompiledRules? = listener.compiledRules(
            files: setting.files,
            userLists: setting.userLists,
            cache: cache
        )
        return RuleOwner(
            number: Int32(index),
            rules: rules,
            forwardsFor: listener.forwardFor,
            hasServers: !listener.servers.isEmpty
        )
    }

    func setSource(_ address: HostAddress) { source = ConnectionEnd(address: address, port: Self.clientPort) }

    /// The mode of the listener that accepted the request.
    var mode: ListenerMode = .http

    func pool(named name: Span<UInt8>) -> RuleOwner? {
        guard let index: Int = index(of: name), setting.listeners[index].mode == mode,
            setting.listeners[index].takesRoutedRequests
        else { return nil }
        return owner(index)
    }

    func serviceListener(named name: Span<UInt8>) -> RuleOwner? {
        guard mode == .http, let index: Int = index(of: name), setting.listeners[index].hasService else { return nil }
        return owner(index)
    }

    func name(of number: Int32) -> [UInt8] { Array(setting.listeners[Int(number)].name.utf8) }

    func usableServers(in number: Int32) -> Int {
        let listener: Listener = setting.listeners[Int(number)]
        let unusable: Set<String> = setting.unusableServers[listener.name] ?? []
        let usable: [Server] = listener.servers.filter {
            $0.state == .ready && $0.weight > 0 && !unusable.contains($0.name)
        }
        let active: Int = usable.count { !$0.isBackup }
        return active > 0 ? active : listener.allBackups ? usable.count : min(1, usable.count)
    }

    func number(ofOwnerNamed name: Span<UInt8>) -> Int32? { index(of: name).map(Int32.init) }

    /// Servers are numbered by their position in the pool.
    func server(named name: Span<UInt8>, in pool: Int32) -> NamedServer {
        let (listener, bytes): (Listener, [UInt8]) = (setting.listeners[Int(pool)], Self.copy(name))
        guard let index: Int = listener.servers.firstIndex(where: { $0.name.utf8.elementsEqual(bytes) }) else {
            return .unknown
        }
        let server: Server = listener.servers[index]
        let isDown: Bool =
            server.state == .ready && setting.unusableServers[listener.name]?.contains(server.name) == true
        return isDown || server.state == .maint ? .unusable : .usable(Int32(index))
    }

    /// The client has no certificate.
    func tlsValue(of property: TLSProperty) -> TLSValue? {
        guard isTLS else { return nil }
        if property == .hasServerName { return .integer(serverName == nil ? 0 : 1) }
        return [.usesCertificate, .sentCertificate, .verifyResult, .isResumed].contains(property) ? .integer(0) : nil
    }

    func variables(ofConnection: Bool, creating: Bool) -> Variables? { ofConnection ? connection : request }

    // MARK: Counters, as for a client's first request

    func counterTable(named name: [UInt8], or owner: Int32) -> (number: Int32, shape: CounterKeyShape)? {
        guard let number: Int32 = name.isEmpty ? owner : number(ofOwnerNamed: name.span),
            let settings: CounterTableSettings = setting.listeners[Int(number)].rules?.counterTable
        else { return nil }
        if tables[number] == nil { tables[number] = CounterStore(settings, seed: 0) }
        return (number, CounterKeyShape(settings))
    }

    func track(_ key: Span<UInt8>, table: Int32, as tracker: Int) {
        guard tracked[tracker] == nil, let entry: CounterStore.Entry = tables[table]?.track(key, now: 0) else { return }
        tracked[tracker] = (table, entry)
    }

    func countRequest() {
        for (tracker, (table, entry)) in tracked where countedTrackers.insert(tracker).inserted {
            tables[table]?.add(1, to: .requests, of: entry, now: 0)
        }
    }

    func count(_ operation: CounterOperation, tracker: Int, table: Int32?) -> Int64? {
        guard let (own, entry) = tracked[tracker], let key: [UInt8] = tables[own]?.key(of: entry) else { return nil }
        return count(operation, key: key.span, table: table ?? own)
    }

    func count(_ operation: CounterOperation, key: Span<UInt8>, table: Int32) -> Int64? {
        tables[table]?.perform(operation, key: key, now: 0)
    }

    func nextRequestNumber() -> UInt32 { 0 }
    func nextRandom() -> UInt64 { 0 }

    func accepts(_ password: Span<UInt8>, for user: UserList.User) -> Bool {
        wasAskedForPassword = true
        return true
    }

    private static func copy(_ name: Span<UInt8>) -> [UInt8] {
        var bytes: [UInt8] = []
        for index in name.indices { bytes.append(name[index]) }
        return bytes
    }

    private func index(of name: Span<UInt8>) -> Int? {
        let bytes: [UInt8] = Self.copy(name)
        return setting.listeners.firstIndex { $0.name.utf8.elementsEqual(bytes) }
    }
}
