import HTTP1
import Primitives
import ProxyProtocol

/// Every bound of the data plane in one place.
enum ProxyLimits {
    /// Listener numbers that can be in use at once, those of removed listeners with live connections included.
    static let listenerIDs = 2048
    /// Server numbers, likewise.
    static let serverIDs = 20_480
    /// The most bytes taken by one read of a body.
    static let readBytes = 65_536
    /// Room in front of what is read, so that a rewritten head can be put right before its body.
    static let headRoom = 4096
    /// With `http-buffer-request`, how much of a request is awaited; each read parses it again.
    static let bufferedRequestBytes: Int = headReadBytes
    /// Rule states that a loop keeps for reuse.
    static let spareRuleStates: Int = 256
    /// Responses that a loop compresses at once; further ones pass unchanged.
    static let compressedResponses: Int = 128
    /// Where heads are rewritten: a longest head with what is added, and the body bytes that came with it.
    static let outBytes = 2 * HeadLimits.longestHead + headRoom
    /// Where reads go, and where a rewritten request is put behind its header of the PROXY protocol.
    static let scratchBytes = max(headRoom + readBytes, ProxyHeaderBytes.most + outBytes)
    /// The longest Set-Cookie value of our own: a name, a value, dates, and all attributes that a plan may have.
    static let cookieBytes = 4096
    /// Clients that wait for one server, or for any server of one listener: more are refused.
    static let waitingClients = 65_536
    /// Clients that one who comes from another queue may overtake.
    static let queueSearch = 1024
    /// Exchanges that a thread remembers after their end; a power of two.
    static let recentExchanges = 1024
    /// Idle connections that are looked at for one that served several requests.
    static let reuseSearch = 16
    /// The least time between two steps of a server's slow start, in milliseconds: each is a new table for the loops.
    static let slowStartStep: Int64 = 100
    /// The largest read of a head, and so the most that is kept of pipelined requests, unless a listener takes longer heads.
    static let headReadBytes = 16_384
    /// Interim responses to one request: a server that has more of them would keep a thread from its other clients.
    static let interimResponses: UInt8 = 64
    /// How long connections to a server go on with one session before it has to show its certificate again.
    static let sessionSeconds = 3600
    /// Files of authorities that are kept as they were read, for further servers that name them.
    static let knownAuthorities = 16
    /// The most certificates in a `ca-file` whose expiry is reported.
    static let watchedAuthorities: Int = 16
    /// Reads of one socket before others get their turn.
    static let readsPerTurn = 16
    /// Connections accepted before others get their turn.
    static let acceptsPerTurn = 64
    /// The same for TLS, where each can cost a signature of several milliseconds; HAProxy's default `tune.maxaccept`.
    static let handshakesPerTurn: Int = 4
    /// So many turns a socket has that is about to be closed: more than its queue holds.
    static let lastAcceptTurns = 128
    /// The least time for a whole check, in milliseconds, however short its interval is.
    static let leastCheckTime: Milliseconds = 1000
    /// Events taken from the kernel at once.
    static let eventsPerPass = 512
    /// Idle connections kept per server and thread.
    static let idlePerServer = 256
    /// How long an idle server connection is kept, in milliseconds: less than common servers' own limits would be
    /// nicer, but a connection that the server closes is noticed at once.
    static let idleServer: Int64 = 30_000
    /// Full reads in a row before a TCP stream is spliced.
    static let fullReadsBeforeSplice: UInt8 = 4
    /// Small pieces in a row before it is copied again: one more than the end of a long message and the head of the next.
    static let smallSplicesBeforeCopy: UInt8 = 3
    /// The least rest of a body that is worth a pipe, which takes three system calls more than copying.
    static let spliceBytes: Int64 = 32_768
    /// The first read of a response whose body is expected to be spliced: most heads fit.
    static let splicedHeadBytes = 1024
    /// Bytes in such bodies, one after the other, from which on another is expected: a wrong guess costs a segment more, which
    /// is about what splicing so many saves.
    static let bytesBeforeSplicing: Int64 = 131_072
    /// What is asked of the kernel for a pipe: a larger one takes fewer calls, and a user's limit of 64 MiB for all pipes is
    /// enough for 128 peers that are slow at once; for further ones bytes are copied.
    static let pipeBytes = 1 << 19
    /// The most bytes that are put into a pipe at once: it has room for so many pages, and what comes from this machine or in
    /// large segments has more than one page's bytes in each place.
    static let spliceBytesAtOnce = 1 << 20
    /// Pipes kept for reuse, per thread.
    static let pooledPipes = 32
    /// How long a refused client may take to read the answer, in milliseconds.
    static let linger: Int64 = 2000
    /// How long the rest of an upload is discarded after an early response, in milliseconds.
    static let longestDiscardedUpload: Int64 = 3_600_000
    /// Pause before a listener that ran out of connections or descriptors tries again, in milliseconds.
    static let acceptPause: Int64 = 10
    /// How often a loop with virtual binds looks at the lease while nothing else happens, in milliseconds.
    static let leaseLook: Int64 = 100
    /// What a session of libssl counts for where memory is counted.
    static let sessionBytes = 32_768
    /// Sockets of one thread, whatever the descriptor limit says.
    static let slotsPerThread = 131_072
    /// How often a process that takes no new clients looks whether the last one has gone.
    static let leavingLook = Duration.milliseconds(100)
    /// How long a process that has no clients left waits for the question where the last ones went.
    static let lastWord = Duration.seconds(2)
    /// Control connections at once; the agent needs one.
    static let controlSessions = 4
    /// Heartbeats of agents that wait for the loops.
    static let pings = 16
    /// The most of a check's answer that is read at once; `CheckLimits` bounds what is kept of it.
    static let checkReadBytes = 4096
    /// The most that is read in a whole check, with all steps of a script and all messages that are passed over.
    static let checkBytes = 1 << 19
    /// How long a server has to close a finished check's connection before it is reset.
    static let checkClose: Duration = .milliseconds(100)
    /// The longest time over which checks that begin together are spread, in milliseconds.
    static let checkSpread: Int64 = 2000
    /// How often a loop looks again at a stick table's entry that other loops change at the same time.
    static let stickTries = 8
    /// How long after an entry was told another use of it is: a quarter of the time that it counts, within these bounds, in
    /// milliseconds.
    static let stickRetelling: ClosedRange<Int64> = 2000...300_000
    /// Entries that the control thread takes out of a stick table at once, while loops that want it wait.
    static let stickEntriesAtOnce = 100
    /// Batches of entries that are kept for listeners whose plan has not come yet.
    static let earlyStickBatches = 4096
    /// Times that are noted for each check, on average: those that do not count any more are forgotten when there are more.
    static let timesPerCheck = 8
    /// The shortest time between two checks of a server, in milliseconds.
    static let leastCheckInterval: Int64 = 10
}
