public import Primitives

/// What a node knows of the pools whose node-local servers may move together with a virtual IP.
public struct LocalPools: Hashable, Codable, Sendable {
    /// The protocol level from which nodes report this.
    public static let protocolLevel: UInt8 = 5

    /// Those that the node listens for, but whose servers may start only when the address arrives.
    public var undecided: Set<String> = []
    /// Those that it serves, and has served while the address's resources ran on another node.
    public var independent: Set<String> = []

    /// No pools.
    public init() {}
}

extension [NodeID: NodeReadiness] {
    /// What placement has to heed; nil while nothing counts against any node.
    ///
    /// The faults of local servers count only if some node shows that they run without the virtual IP.
    public var forPlacement: Self? {
        let independent: Set<String> = values.reduce(into: []) { $0.formUnion($1.localPools?.independent ?? []) }
        let heeded: Self = mapValues { readiness in
            guard let excused: Set<String> = readiness.localPools?.undecided.subtracting(independent) else {
                return readiness
            }
            var result: NodeReadiness = readiness
            result.localPools = nil
            result.listeners = readiness.listeners.compactMapValues { faults in
                var rest: NodeReadiness.Faults = faults.limited(to: Array(faults.all.subtracting(excused)))
                if rest.failed == faults.failed { rest.reason = faults.reason }
                return rest.all.isEmpty ? nil : rest
            }
            return result
        }
        let starting: Int = values.count { $0.version == nil }
        return starting > 0 && starting < count || heeded.values.contains(where: \.isImpaired) ? heeded : nil
    }
}
