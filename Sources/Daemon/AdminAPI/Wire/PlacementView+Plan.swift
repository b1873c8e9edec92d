public import Placement
public import Primitives

extension PlacementView {
    /// What a plan says of a unit; nil for one that it does not know.
    public init?(of unit: ResourceName, in plan: PlacementPlan) {
        guard let decision = plan.decision(for: unit) else { return nil }
        self.init(
            resource: unit,
            node: decision.node.map(plan.name),
            reason: decision.verdict.text,
            candidates: plan.candidates(for: unit).map { candidate in
                Candidate(
                    node: plan.name(of: candidate.node),
                    score: candidate.score,
                    terms: candidate.reasons.map(\.text)
                )
            }
        )
    }
}
