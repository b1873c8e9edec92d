import ClusterModel
import ConfigurationSchema
import Glibc
import LinuxIO
import Supervision

/// The core thread's poller, and the tokens under which descriptors are registered with it.
final class EventSources {
    /// What a token stands for.
    enum Source {
        case inbox
        case signals
        case joins
        case arbiter
        case link
    }

    /// The token of the socket for joining nodes.
    static let joinToken: UInt64 = 3
    /// The first of the `ConfigurationLimits.arbiterAddresses` tokens of `ArbiterDesk`.
    static let firstArbiterToken: UInt64 = 16
    /// Tokens from here on belong to `PeerLinks`.
    static let firstLinkToken: UInt64 = 1 << 32
    private static let inboxToken: UInt64 = 1
    private static let signalToken: UInt64 = 2

    /// Owners of sockets borrow it to register them, and must not run the node's core while they do.
    var poller: Poller
    private let signals: SignalInput

    init(inbox: Mailbox<AgentNews>, joins: Int32) throws {
        signals = try SignalInput([SIGTERM, SIGINT])
        poller = try Poller()
        try poller.add(inbox.wakeUp.descriptor.number, .read, token: Self.inboxToken)
        try poller.add(signals.descriptor.number, .read, token: Self.signalToken)
        try poller.add(joins, .read, token: Self.joinToken)
    }

    static func source(of token: UInt64) -> Source {
        switch token {
        case inboxToken: .inbox
        case signalToken: .signals
        case joinToken: .joins
        case firstArbiterToken..<firstArbiterToken + UInt64(ConfigurationLimits.arbiterAddresses): .arbiter
        default: .link
        }
    }

    /// Consumes one pending SIGTERM or SIGINT; false if there is none.
    func takeSignal() -> Bool { signals.next() != nil }
}
