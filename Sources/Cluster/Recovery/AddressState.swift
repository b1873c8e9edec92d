public import Primitives

/// What one virtual IP does on this node; docs/internals/safety.md#states-of-an-address draws it.
public enum AddressState: Hashable, Sendable {
    /// It is on no interface, and stays silent if another program adds it.
    case absent
    /// It is outside the cluster's control, so it is neither silenced nor removed.
    case foreign
    /// It may be on an interface, where it stays until the retention ends.
    case silent
    /// It is silent, and is being removed because its retention has ended.
    case expired
    /// It answers until the timer of its `AddressRule` ends.
    case answering(Ground)

    /// Why a node may answer for an address.
    public enum Ground: Hashable, Sendable {
        /// A leader has assigned it.
        case instruction
        /// No other host answers for it, and no leader is heard.
        case claim
        /// It outlasts a lease or an agent by its rule; the fence rule sets no time.
        case overtime(until: Instant?)
        /// Its connections are being drained or reset.
        case stop
    }

    /// What can happen to an address.
    package enum Event: Hashable, Sendable {
        case started(Ground)
        case stopBegan
        case stopAborted
        case stopFailed
        case stopped
        /// The cluster leaves it on its interface.
        case abandoned
        /// Pacemaker or keepalived manages it.
        case managedElsewhere
        /// It was not found on any interface.
        case missing
        case leaseEnded(overtimeUntil: Instant)
        /// The kernel has silenced it, or another node serves it.
        case withdrawn
        /// Its overtime is over, another host answers for it, or its link has no carrier.
        case contested
        case ruleChanged
        case retentionEnded
        /// The configuration no longer has it.
        case deleted
    }

    /// Nil unless it answers.
    public var ground: Ground? { if case .answering(let ground) = self { ground } else { nil } }

    /// Whether a start that is still queued may add it.
    public var permitsStart: Bool { if case .overtime? = ground { false } else { ground != nil } }

    /// The state that follows an event.
    package func after(_ event: Event, rule: AddressRule) -> AddressState {
        switch (self, event) {
        case (_, .started(let ground)):
            assert(ground == .instruction || ground == .claim, "an address starts without a ground")
            return .answering(ground)
        case (.answering, .stopBegan): return .answering(.stop)
        case (.foreign, .stopBegan): return .silent
        case (.answering(.stop), .stopAborted): return .answering(.instruction)
        case (.answering(.stop), .stopFailed), (.answering(.stop), .leaseEnded): return .silent
        case (.answering(let ground), .stopped):
            assert(ground == .stop, "a stop ends that a start has replaced")
            return .absent
        case (.silent, .stopped), (.expired, .stopped), (.expired, .missing), (.foreign, .missing): return .absent
        case (_, .abandoned), (.absent, .managedElsewhere), (.silent, .managedElsewhere), (.expired, .managedElsewhere):
            return .foreign
        case (.answering(.claim), .leaseEnded): return self
        case (.answering(.overtime), .leaseEnded):
            assert(rule != .lease, "an address outlasts the lease without a rule")
            return self
        case (.answering, .leaseEnded(let end)):
            return rule == .lease ? .silent : .answering(.overtime(until: rule == .silence ? end : nil))
        case (.answering, .withdrawn), (.answering(.overtime(until: _?)), .contested): return .silent
        case (.answering(.overtime), .ruleChanged): return .silent
        case (.absent, .retentionEnded), (.silent, .retentionEnded), (.answering, .retentionEnded): return .expired
        case (.silent, .deleted): return .expired
        default: return self
        }
    }
}
