internal import ClusterModel
internal import LinuxIO
internal import OCF
internal import OCFOperations
internal import Primitives
internal import Recovery

/// Keeps the `RunEvidence` of each OCF resource across restarts of the agent, but not across a boot.
struct EvidenceStore {
    private let records: ProcessRecords
    private var known: [ResourceName: (evidence: RunEvidence, isStored: Bool)] = [:]

    init(directory: String) { records = ProcessRecords(directory: directory, kind: "active") }

    /// Throws if a start cannot be recorded; it must not run then.
    mutating func begin(_ action: OCFAction, of operation: Operation) throws(SystemError) {
        let resource: ResourceName = operation.resource.instance
        if known[resource] == nil {
            let isStored: Bool = records.find(resource) != .nothing
            known[resource] = (RunEvidence(mayRun: isStored), isStored)
        }
        known[resource]?.evidence.begin(OCFCall(action, for: operation))
        if action == .start { try store(resource) }
        update(resource)
    }

    mutating func end(
        _ action: OCFAction,
        of operation: Operation,
        _ answer: RunEvidence.Answer,
        reason: String?
    ) -> OperationOutcome {
        let resource: ResourceName = operation.resource.instance
        defer { update(resource) }
        return OperationOutcome(
            known[resource, default: (RunEvidence(mayRun: true), false)].evidence
                .end(OCFCall(action, for: operation), answer, reason: reason)
        )
    }

    private mutating func update(_ resource: ResourceName) {
        if known[resource]?.evidence.mayRun == true {
            // After a failure the next action tries again.
            try? store(resource)
        } else if known[resource]?.isStored == true {
            records.remove(resource)
            known[resource]?.isStored = false
        }
    }

    private mutating func store(_ resource: ResourceName) throws(SystemError) {
        guard known[resource]?.isStored == false else { return }
        try records.write(ProcessRecord(resource: resource, process: nil))
        known[resource]?.isStored = true
    }
}
