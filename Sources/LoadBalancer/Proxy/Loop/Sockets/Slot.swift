import CTLS
import ProxyProtocol

typealias SlotPointer = UnsafeMutablePointer<Slot>

/// One socket of a loop: a plain record in a slab that never moves; epoll hands its address back with each event.
///
/// It holds what lasts as long as the connection. What belongs to one request is in `Stream`. Each stream of an HTTP/2
/// connection has a slot too, which stands for a `Channel` instead of a socket.
struct Slot {
    /// What the socket is.
    enum Kind: UInt8 {
        case free, listener, client, server
    }

    /// The state of the connection.
    enum Phase: UInt8 {
        /// Client: the PROXY protocol header is expected.
        case proxyHeader
        /// Server: the TCP connection is being opened.
        case connecting
        /// The TLS handshake is under way.
        case handshake
        /// Client: between requests, or inside a request head.
        case head
        /// The connection carries a stream, whose phase decides what happens next.
        case active
        /// Client: the stream has ended, but part of the response is not sent yet.
        case flushing
        /// Client: input is discarded until the client closes, so that no reset overtakes the response.
        case lingering
        /// Server: waits for reuse.
        case idle
        /// The socket carries HTTP/2; its streams have slots of their own.
        case multiplexing
        /// Client's channel: the request head has not been parsed yet.
        case opening
        /// Channel: the stream has ended, but its last frames are not written yet.
        case closing
    }

    struct Flags: OptionSet {
        let rawValue: UInt32
        /// Registered with epoll.
        static let registered: Flags = Flags(rawValue: 1 << 0)
        /// Registered for output events, too.
        static let registeredForOutput: Flags = Flags(rawValue: 1 << 1)
        /// A read may return something.
        static let readable: Flags = Flags(rawValue: 1 << 2)
        /// The peer closed its sending side: reads must continue to the end of the input.
        static let hup: Flags = Flags(rawValue: 1 << 3)
        /// The kernel reported an error.
        static let failed: Flags = Flags(rawValue: 1 << 4)
        /// The end of the input was read.
        static let ended: Flags = Flags(rawValue: 1 << 5)
        /// Our sending side is shut down.
        static let shut: Flags = Flags(rawValue: 1 << 6)
        /// In the run queue.
        static let queued: Flags = Flags(rawValue: 1 << 7)
        /// Has been spliced from before, so the next long transfer is recognised sooner.
        static let bulk: Flags = Flags(rawValue: 1 << 8)
        /// The connection can carry another request after the current one.
        static let keepAlive: Flags = Flags(rawValue: 1 << 9)
        /// Has carried a request before.
        static let reused: Flags = Flags(rawValue: 1 << 10)
        /// Listener or client: on a virtual IP, so it lives only as long as the lease.
        static let virtual: Flags = Flags(rawValue: 1 << 11)
        /// Listener: another node has its address.
        static let away: Flags = Flags(rawValue: 1 << 12)
        /// Listener: waits before it accepts again.
        static let paused: Flags = Flags(rawValue: 1 << 13)
        /// Client: was accepted in HTTP mode.
        static let http: Flags = Flags(rawValue: 1 << 14)
        /// Client: part of a request head has arrived.
        static let headStarted: Flags = Flags(rawValue: 1 << 15)
        /// Client: has authenticated a server connection, and shares none from then on.
        static let authenticated: Flags = Flags(rawValue: 1 << 16)
        /// Client: may still be sending its last request, so closing at once would cause a reset.
        static let mustLinger: Flags = Flags(rawValue: 1 << 17)
        /// Client: was answered in the middle of its request body, and may not read before it has sent the rest.
        static let uploading: Flags = Flags(rawValue: 1 << 18)
        /// epoll had no memory to register the socket.
        static let unwatched: Flags = Flags(rawValue: 1 << 19)
        /// Listener: has `proto h2`.
        ///
        /// Connection: speaks HTTP/2.
        static let http2: Flags = Flags(rawValue: 1 << 20)
        /// Stands for a `Channel`.
        ///
        /// Its `fd` belongs to the connection, and serves only to ask for addresses.
        static let channel: Flags = Flags(rawValue: 1 << 21)
        /// Server of a tunnel: has sent no data yet.
        static let unanswered: Flags = Flags(rawValue: 1 << 22)
        /// Client: its input has a whole head, and waits for the body.
        static let awaitsBody: Flags = Flags(rawValue: 1 << 23)
        /// Listener or client: has `proto h1`.
        static let http1Only: Flags = Flags(rawValue: 1 << 28)
    }

    var fd: Int32 = -1
    var kind: Kind = .free
    private(set) var phase: Phase = .head
    var flags: Flags = []
    /// Listener or client: the listener's number.
    var listener: Int32 = -1
    /// What reads and writes go through: a TLS session or a `Channel`; nil for the bare socket.
    ///
    /// One field serves both, so that a bare socket pays for a single test.
    var layer: OpaquePointer?
    /// The socket as the TLS session sees it.
    var wire: haven_wire = haven_wire()
    /// The stream that the connection carries; nil between requests.
    ///
    /// HTTP/1 and TCP carry at most one.
    var stream: StreamPointer?
    /// The next slot in the run queue or in a list of the slab.
    var next: SlotPointer?
    /// The time of the last event: the low bits of the millisecond.
    var served: UInt32 = 0
    /// Whether the last relayed bytes came from this socket and not from the other side.
    var sentLast: Bool = false
    /// Client: `Census.Request.mark` if it uses a draining address, its negative if not.
    ///
    /// Saves a system call per scan.
    var drainMark: Int16 = 0

    // Timer: `deadline` in milliseconds of the monotonic clock; the wheel may wake the slot earlier, never later.
    var deadline: Int64 = .max
    var timerTick: Int64 = -1
    var timerNext: SlotPointer?
    var timerPrevious: SlotPointer?

    /// Bytes read but not used: a partial head, or the start of the next request.
    var input: Buffer = Buffer()
    /// Bytes that the socket has not taken yet.
    var output: Buffer = Buffer()

    // Splicing: the pipe carries what is read from this socket.
    var pipe: Pipe = Pipe()
    var pipeCount: Int64 = 0
    var forecast: BodyForecast = BodyForecast()
    var fullReads: UInt8 = 0

    /// Server: the server's number.
    var server: Int32 = -1
    /// Server: its `ServerEntry.way` when the connection was opened.
    var way: UInt32 = 0
    /// Server: when the connection was opened, or became idle.
    ///
    /// Client: when it was accepted, it could first send a request, or its last stream or its lingering began.
    var started: Int64 = 0
    /// Client: how long after `started` the last response head arrived; -1 for never.
    var answered: Int32 = -1
    /// Client: when the first byte of an incomplete request head arrived; valid while `headStarted` is set.
    var headBegan: Int64 = 0
    /// Client: when it was accepted, or its previous stream ended.
    var idleSince: Int64 = 0
    /// Client: how long the PROXY header and the TLS handshake took; 0 after its first stream.
    var handshake: Int32 = 0
    var idleNext: SlotPointer?
    var idlePrevious: SlotPointer?
    /// Server: the one client that may reuse it.
    ///
    /// Client: the first of the connections that are reserved for it.
    var bound: SlotPointer?
    /// `bind` or `multiplexer`, which no slot has both of.
    private var attachment: UnsafeMutableRawPointer?

    /// Client: the entries and variables that last as long as the connection, once a rule needs them.
    var ruleState: Unmanaged<RuleState>?
    /// Client: the source address.
    ///
    /// Server: the one in its PROXY header.
    var clientAddress: ClientAddress = ClientAddress()
    /// Client: the hash of the source address, for `balance source`.
    var sourceHash: UInt32 = 0
    /// Client: the server of its last balanced request, for `prefer-last-server`.
    var lastServer: Int32 = -1
    /// Client: the PROXY protocol header, if one was received.
    var announcement: ProxyHeader = ProxyHeader()
    /// Client: the source address as text, for X-Forwarded-For.
    var address: InlineArray<46, UInt8> = InlineArray(repeating: 0)
    var addressLength: UInt8 = 0

    /// Listener: its entry in the table.
    ///
    /// While the loop takes the next table, it is still that of the former one.
    var bind: UnsafePointer<BindEntry>? {
        get { UnsafeRawPointer(attachment)?.assumingMemoryBound(to: BindEntry.self) }
        set { attachment = UnsafeMutableRawPointer(mutating: newValue) }
    }

    /// The HTTP/2 session on the socket.
    var multiplexer: MultiplexerPointer? {
        phase == .multiplexing ? attachment?.assumingMemoryBound(to: Multiplexer.self) : nil
    }

    /// The TLS session; nil for clear text.
    ///
    /// For a channel it is that of the connection, and must not be used for I/O.
    @inline(__always)
    var tls: OpaquePointer? {
        guard let layer else { return nil }
        return flags.contains(.channel) ? ChannelPointer(layer).pointee.connection?.socket.pointee.layer : layer
    }

    /// Whether a client has had a response and has not begun another request.
    var isBetweenRequests: Bool {
        phase == .head && !flags.contains(.headStarted) && flags.contains(.reused) && input.isEmpty
    }

    // MARK: Transitions

    mutating func awaitProxyHeader() { phase = .proxyHeader }

    mutating func beginConnecting() { phase = .connecting }

    mutating func beginHandshake() { phase = .handshake }

    mutating func awaitRequest() {
        assert(stream == nil)
        phase = .head
    }

    mutating func activate() {
        assert(stream != nil)
        phase = .active
    }

    mutating func beginFlushing() {
        assert(stream == nil)
        phase = .flushing
    }

    mutating func beginLingering() {
        assert(stream == nil)
        phase = .lingering
    }

    mutating func awaitReuse() {
        assert(stream == nil)
        phase = .idle
    }

    /// Keeps a server connection from carrying another request, by giving it outdated settings.
    mutating func forbidReuse() { way &-= 1 }

    mutating func beginMultiplexing(_ connection: MultiplexerPointer) {
        (phase, attachment) = (.multiplexing, UnsafeMutableRawPointer(connection))
        flags.insert(.http2)
    }

    mutating func endMultiplexing() {
        attachment = nil
        flags.remove(.http2)
    }

    /// Makes it stand for a channel.
    ///
    /// It passes for registered, so that epoll never hears of it.
    mutating func attach(_ channel: ChannelPointer, on socket: SlotPointer) {
        (layer, fd) = (OpaquePointer(channel), socket.pointee.fd)
        flags = [.channel, .registered, .registeredForOutput]
    }

    mutating func detachChannel() {
        (layer, fd) = (nil, -1)
        flags.remove(.channel)
    }

    mutating func beginOpening() { phase = .opening }

    mutating func beginClosing() {
        assert(stream == nil)
        phase = .closing
    }
}

extension UnsafeMutablePointer<Slot> {
    /// Whether all of these flags are set.
    @inline(__always)
    func has(_ flags: Slot.Flags) -> Bool { pointee.flags.contains(flags) }

    @inline(__always)
    func set(_ flags: Slot.Flags) { pointee.flags.formUnion(flags) }

    @inline(__always)
    func clear(_ flags: Slot.Flags) { pointee.flags.subtract(flags) }

    /// The HTTP/2 stream that the slot stands for.
    @inline(__always)
    var channel: ChannelPointer? { has(.channel) ? ChannelPointer(pointee.layer) : nil }

    /// The slot of the connection: that of a channel's socket, or else this one.
    var socket: SlotPointer { channel?.pointee.connection?.socket ?? self }

    /// Whether it is an HTTP/2 connection or one of its channels.
    @inline(__always)
    var usesHTTP2: Bool { !pointee.flags.isDisjoint(with: [.http2, .channel]) }
}

typealias BytePointer = UnsafeMutablePointer<UInt8>
typealias ByteView = UnsafeBufferPointer<UInt8>

/// Memory that a slot or a stream owns for a while; from the loop's blocks.
struct Buffer {
    var base: BytePointer?
    var start: Int32 = 0
    var end: Int32 = 0
    var capacity: Int32 = 0

    var count: Int { Int(end - start) }
    var isEmpty: Bool { end == start }
}
