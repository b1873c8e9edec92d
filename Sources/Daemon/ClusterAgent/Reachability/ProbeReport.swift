import Primitives

/// What a node tells its peers about a virtual IP, in every round while the probes of any node get no answer.
struct ProbeReport: Hashable, Sendable {
    enum Result: UInt8, Sendable {
        /// The sender holds the address.
        case holding = 0
        case answered = 1
        /// The sender cannot tell whose fault that is.
        case unanswered = 2
        /// The address does not answer, while other hosts of its network do.
        case unreachable = 3
    }

    static let protocolLevel: UInt8 = 5
    static let mostHosts: Int = 4

    let address: IPAddress
    let result: Result
    /// Other hosts of the network, for a peer that knows none.
    var hosts: [IPAddress] = []
}
