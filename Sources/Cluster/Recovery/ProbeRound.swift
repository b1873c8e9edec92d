public import Primitives

/// What one round of probes has shown about the virtual IPs.
public struct ProbeRound: Hashable, Sendable {
    /// When the probes were sent.
    public let sentAt: Instant
    /// Whether another host answers, for each address that the round has decided.
    public var answers: [ResourceName: Bool]
    /// The answered addresses without an echo reply or an announcement, for which a router may answer by proxy ARP.
    public var unproven: Set<ResourceName> = []

    /// All answers count as proven.
    public init(sentAt: Instant, answers: [ResourceName: Bool] = [:]) {
        (self.sentAt, self.answers) = (sentAt, answers)
    }
}
