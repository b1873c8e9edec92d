import ClusterModel
import OCF
import Primitives

/// The `RunEvidence` of a host's OCF resources.
struct SimulatedAgents: Sendable {
    /// The provider whose agents answer with exit codes.
    static let provider: String = "unreliable"
    /// Every code of the OCF API, one outside it, and no agent at all.
    static let answers: [RunEvidence.Answer] =
        (Array(0...9) + [127, 190, 191]).map { .code(OCFExitCode(rawValue: $0)) } + [.missingAgent]

    private var evidence: [ResourceName: RunEvidence] = [:]
    private var faults: RunEvidence.Faults = RunEvidence.Faults()
    private var boot: TrueTime = 0

    subscript(resource: ResourceName) -> RunEvidence {
        get {
            var known: RunEvidence = evidence[resource] ?? RunEvidence()
            known.faults = faults
            return known
        }
        set { evidence[resource] = newValue }
    }

    /// A new agent knows only what an earlier one of the same boot has stored.
    mutating func restart(bootedAt: TrueTime, faults: RunEvidence.Faults) {
        evidence = bootedAt == boot ? evidence.mapValues { RunEvidence(mayRun: $0.mayRun) } : [:]
        (boot, self.faults) = (bootedAt, faults)
    }

    /// Turns all resources but the virtual IPs into OCF resources that answer with exit codes.
    static func install(in resources: inout [Resource]) {
        for index in resources.indices {
            if case .virtualIP = resources[index].kind { continue }
            let agent: OCFSpecification = OCFSpecification(
                provider: provider,
                type: resources[index].name
            )
            resources[index].kind = .ocf(agent)
        }
    }
}
