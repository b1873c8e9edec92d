import ClusterModel
public import OCF
public import Recovery

extension OCFAction {
    /// The action that carries out an operation; nil for a kill, and for a reload, whose name the metadata gives.
    public init?(_ operation: Operation) {
        let isPromotion: Bool = operation.resource.copy?.isPromotion == true
        switch operation.kind {
        case .probe, .monitor: self = .monitor
        case .start: self = isPromotion ? .promote : .start
        case .stop: self = isPromotion ? .demote : .stop
        case .notify: self = .notify
        case .kill, .reload: return nil
        }
    }
}

extension OCFCall {
    /// Describes the call of an agent for an operation.
    public init(_ action: OCFAction, for operation: Operation) {
        self.init(action)
        isProbe = operation.kind == .probe
        isPromotion = operation.resource.copy?.isPromotion == true
        mayLead = operation.mayLead
        followsKill = operation.followsKill
        ignoresFailure = operation.resource.onStopFailure == .ignore
    }
}

extension OperationOutcome {
    /// Translates a verdict for the executor.
    public init(_ verdict: OCFVerdict) {
        switch verdict {
        case .success: self = .succeeded
        case .notRunning: self = .notRunning
        case .exited: self = .exited
        case .failed(let reason): self = .failed(reason)
        }
    }

    /// The same, with the role that the exit code of a failure reports.
    public func withRole(from code: Int32?) -> OperationOutcome {
        guard case .failed(let reason) = self, let code, OCFExitCode(rawValue: code).isPromoted else { return self }
        return .failedPromoted(reason)
    }
}
