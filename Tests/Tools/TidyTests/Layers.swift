/// The rules for dependencies that the order of Package.swift does not express.
enum Layer {
    /// Targets that must not reach others, directly or not, and why.
    static let keptApart: [(targets: [String], from: [String], reason: String)] = [
        (["haven-proxy", "Proxy"], ["ClusterModel"], "the proxy knows listeners and servers, not the cluster"),
        (["Placement", "Recovery"], ["Consensus", "TransportCore"], "only NodeCore wires the cores"),
        (["Consensus", "Arbiter", "TransportCore"], ["Placement", "Recovery"], "only NodeCore wires the cores"),
        (["RMCPPlus", "FenceRunner", "Guard"], ["Consensus", "Recovery"], "they act on requests and decide nothing"),
        (["haven", "havend"], ["Proxy"], "the data plane is a process of its own"),
        (["haven", "AdminAPI"], ["ClusterAgent", "NodeCore"], "commands reach the agent through its socket"),
    ]

    /// Modules of the toolchain and of packages that a target may import beside its dependencies.
    static let free: Set<String> = ["Swift", "Synchronization"]

    /// Outside of pure targets also the system.
    static let freeOutsidePure: Set<String> = ["Foundation", "FoundationEssentials", "Glibc", "Dispatch"]

    /// Packages that pure targets may use, because they only compute.
    static let packagesOfPure: [String: Set<String>] = ["ClusterConfig": ["Yams"]]
}
