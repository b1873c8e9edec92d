public import Primitives

/// The monitor of the role Promoted or Stopped.
///
/// A nil setting is that of the ordinary monitor.
public struct RoleMonitor: Hashable, Codable, Sendable {
    /// The time between two monitors; 0 for none.
    public var interval: Milliseconds?
    /// The timeout of one monitor.
    public var timeout: Milliseconds?
    /// The response to a failed monitor.
    public var onFail: OnFail?
    /// `OCF_CHECK_LEVEL`.
    public var checkLevel: Int?

    /// No overrides.
    public init() {}
}

/// `on-fail` of the operations other than monitor.
///
/// Nil is the default: `fence` for a stop, `restart` for the others.
public struct ActionFailurePolicies: Hashable, Codable, Sendable {
    /// The response to a failed start.
    public var start: OnFail?
    /// The response to a failed stop.
    public var stop: OnFail?
    /// The response to a failed promotion.
    public var promote: OnFail?
    /// The response to a failed demotion.
    public var demote: OnFail?

    /// All defaults.
    public init() {}
}

extension OperationSettings {
    /// The settings that apply while the instance is promoted.
    public var whilePromoted: OperationSettings {
        guard let promotedMonitor else { return self }
        var result: OperationSettings = self
        result.monitorInterval = promotedMonitor.interval ?? monitorInterval
        result.monitorTimeout = promotedMonitor.timeout ?? monitorTimeout
        result.onFail = promotedMonitor.onFail ?? onFail
        result.checkLevel = promotedMonitor.checkLevel ?? checkLevel
        return result
    }
}

extension Resource {
    /// The interval between monitors on a node where this unit is stopped; 0 for none.
    ///
    /// systemd units have such a monitor by default, because package upgrades start them.
    public var stoppedMonitorInterval: Milliseconds {
        if let monitor: RoleMonitor = operations.stoppedMonitor {
            return monitor.interval ?? operations.monitorInterval
        }
        return if case .systemd = kind { operations.monitorInterval } else { 0 }
    }

    /// The configured response to a failed start of this unit, which for a promoted role is the promotion.
    public var onStartFailure: OnFail? {
        copy?.isPromotion == true ? operations.failurePolicies?.promote : operations.failurePolicies?.start
    }

    /// The configured response to a failed stop of this unit, which for a promoted role is the demotion.
    public var onStopFailure: OnFail? {
        copy?.isPromotion == true ? operations.failurePolicies?.demote : operations.failurePolicies?.stop
    }
}
