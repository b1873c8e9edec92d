import AdminAPI
import Arbiter
import ClusterModel
import Primitives

extension ArbiterView {
    /// Describes the arbiters; nil if the property is not set.
    init?(_ configuration: ClusterConfiguration, _ watch: ArbiterWatch?, isVetoed: Bool, now: Instant) {
        guard let addresses = configuration.properties.arbiter else { return nil }
        let standings: [ArbiterWatch.Standing] = watch?.standings(now: now) ?? []
        self.init(
            addresses: addresses.map { address in
                var view: Address = Address(address: address)
                guard let standing = standings.first(where: { $0.address == address }) else { return view }
                switch standing.condition {
                case .asked: view.state = .asked
                case .answers: view.state = .answers
                case .silent: view.state = .silent
                }
                view.since = Milliseconds((now - (standing.answered ?? standing.since)).milliseconds)
                view.hasAnswered = standing.answered != nil
                view.failure = standing.failure
                return view
            },
            idleness: configuration.arbiterIdleness,
            isVetoing: isVetoed
        )
    }
}
