package import Primitives

/// What a node tells its peers about a virtual IP, in every round while the probes of any node get no answer.
package struct ProbeReport: Hashable, Sendable {
    package enum Result: UInt8, Sendable {
        /// The sender holds the address.
        case holding = 0
        case answered = 1
        /// The sender cannot tell whose fault that is.
        case unanswered = 2
        /// The address does not answer, while other hosts of its network do.
        case unreachable = 3
    }

    package static let protocolLevel: UInt8 = 5
    /// Outlasts the loss of one report.
    package static let lifetime: Duration = .milliseconds(1300)
    package static let mostHosts: Int = 4

    package let address: IPAddress
    package let result: Result
    /// Other hosts of the network, for a peer that knows none.
    package var hosts: [IPAddress]

    package init(address: IPAddress, result: Result, hosts: [IPAddress] = []) {
        (self.address, self.result, self.hosts) = (address, result, hosts)
    }
}
