import CLinux
import CTLS
import Glibc
import ProxyProtocol
import RuleLanguage
import Rules
import Synchronization

/// Tells a loop's rule engine about the client whose rules are running.
final class ClientFacts: RuleHost {
    /// What one evaluation is about.
    ///
    /// It is valid only while that runs.
    struct Subject {
        let client: SlotPointer
        let routes: Routes
        /// The server that responded; -1 for none.
        let server: Int32
        /// The loop's clock, in milliseconds.
        let now: Int64
    }

    /// `%rt`, over all loops.
    private static let requests: Atomic<UInt32> = Atomic(0)

    var subject: Subject? { didSet { ends = nil } }
    /// Both ends of the connection, once a rule has asked: that takes a system call.
    private var ends: ProxyHeader?
    private var passwords: PasswordChecker = PasswordChecker()

    /// States of ended streams and connections, kept so that the next needs no allocation.
    var spareStates: [RuleState] = []
    var canCompress: Bool = true

    let processID: Int64 = Int64(getpid())

    var source: ConnectionEnd? {
        guard let address: ClientAddress = subject?.client.pointee.clientAddress, address.isKnown else { return nil }
        return Self.end(ProxyEnd(address), isV6: address.isV6)
    }

    func setSource(_ address: HostAddress) {
        guard let client: SlotPointer = subject?.client else { return }
        if client.pointee.stream != nil, let state: RuleState = state(ofConnection: false) {
            state.connectionSource = state.connectionSource ?? client.pointee.clientAddress
        }
        var end: ProxyEnd = ProxyEnd(port: client.pointee.clientAddress.port)
        end.address = address.bytes
        var storage: sockaddr_storage = end.socketAddress(isV6: !address.isV4)
        client.setSource(&storage)
    }

    var destination: ConnectionEnd? {
        if ends == nil { ends = subject?.client.connectionEnds() }
        guard let ends, ends.family != .own else { return nil }
        return Self.end(ends.destination, isV6: ends.family == .v6)
    }

    private static func end(_ end: ProxyEnd, isV6: Bool) -> ConnectionEnd {
        let bytes: InlineArray<16, UInt8> = end.address
        return ConnectionEnd(address: HostAddress(bytes.span.extracting(first: isV6 ? 16 : 4)), port: end.port)
    }

    var isTLS: Bool { subject?.client.pointee.tls != nil }

    var isHTTP2: Bool { subject?.client.has(.channel) == true }

    var serverName: [UInt8]? {
        guard let session: OpaquePointer = subject?.client.pointee.tls,
            let name: UnsafePointer<CChar> = SSL_get_servername(session, TLSEXT_NAMETYPE_host_name)
        else { return nil }
        return Array(UnsafeRawBufferPointer(start: name, count: strlen(name)))
    }

    var chosenServerName: [UInt8]? {
        subject.flatMap { $0.routes.book?.serverNames[$0.server] }.map { Array($0.utf8) }
    }

    var hostName: [UInt8] { HostName.current }

    var wallClock: Int64 { haven_clock(CLOCK_REALTIME) / 1_000_000 }

    func nextRequestNumber() -> UInt32 { Self.requests.wrappingAdd(1, ordering: .relaxed).oldValue }

    func nextRandom() -> UInt64 { UInt64.random(in: .min ... .max) }

    func pool(named name: Span<UInt8>) -> RuleOwner? {
        guard let subject, let entry: RuleBook.Entry = subject.routes.book?.entry(named: name), entry.isRoutable,
            entry.isHTTP == subject.routes.frontend(of: subject.client).pointee.isHTTP
        else { return nil }
        return entry.owner
    }

    func serviceListener(named name: Span<UInt8>) -> RuleOwner? {
        guard let subject, let entry: RuleBook.Entry = subject.routes.book?.entry(named: name), entry.hasService,
            subject.routes.frontend(of: subject.client).pointee.isHTTP
        else { return nil }
        return entry.owner
    }

    func name(of number: Int32) -> [UInt8] { subject?.routes.book?.entry(number)?.name ?? [] }

    func usableServers(in number: Int32) -> Int { Int(subject?.routes.pool(number).pointee.eligible ?? 0) }

    func number(ofOwnerNamed name: Span<UInt8>) -> Int32? { subject?.routes.book?.entry(named: name)?.owner.number }

    func server(named name: Span<UInt8>, in number: Int32) -> NamedServer {
        guard let routes: Routes = subject?.routes else { return .unknown }
        let pool: PoolPointer = routes.pool(number)
        rows: for row in 0..<Int(pool.pointee.rowCount) {
            let server: Int32 = routes.serverNumber(pool, row: row)
            let label: ByteView = routes.text(routes.server(server).pointee.label)
            guard label.count == name.count else { continue }
            for index in name.indices where label[index] != name[index] { continue rows }
            return routes.server(server).pointee.isUsable ? .usable(server) : .unusable
        }
        return .unknown
    }

    func tlsValue(of property: TLSProperty) -> TLSValue? {
        subject?.client.pointee.tls.flatMap { SessionProperties(session: $0).value(of: property) }
    }

    func accepts(_ password: Span<UInt8>, for user: UserList.User) -> Bool { passwords.accepts(password, for: user) }
}
