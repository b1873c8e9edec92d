import Primitives
import Readiness
import ReplicatedState

/// Excuses the certificate files that may appear only with the resources before a listener's virtual IP.
struct AwaitedFiles {
    /// A listener's file that would come with earlier resources of a virtual IP, which do not run here.
    struct Expectation: Hashable {
        let listener: String
        let address: ResourceName
        let path: String
        /// Whether only a link could lead from its path to those resources.
        var needsLink: Bool = false

        /// What the proxy says of it.
        var absence: String { "\(path): \(needsLink ? TLSFileCache.absenceBehindLink : TLSFileCache.absence)" }
    }

    /// How long the proxy may take to read a file that has appeared, and to report that.
    static let readTime: Duration = CertificateFiles.lookInterval * 2 + ListenerWatch.interval

    /// For the report, by virtual IP.
    private(set) var unverified: [ResourceName: String] = [:]
    /// When each was last expected.
    private var expectedAt: [Expectation: Instant] = [:]
    /// Those that were still missing after the earlier resources had started.
    private var disproved: Set<Expectation> = []

    /// Gives every file another chance.
    mutating func forgetDisproofs() { disproved = [] }

    /// Whether a finding is about a file that is not due yet.
    func explains(_ finding: Finding) -> Bool {
        finding.code == .certificateUnusable && expectedAt.keys.contains { finding.message.contains($0.absence) }
    }

    /// The proxy's condition without the faults that an expected file causes.
    mutating func excuse(_ proxy: ProxyCondition, expecting expected: [Expectation], now: Instant) -> ProxyCondition {
        unverified = [:]
        guard case .running(let faults, let version) = proxy else { return proxy }
        func isMissing(_ file: Expectation) -> Bool { faults[file.listener]?.reason?.contains(file.absence) == true }
        disproved = disproved.filter(isMissing)
        for file in expected where !disproved.contains(file) { expectedAt[file] = now }
        var rest: [String: ListenerFault] = faults
        for (file, time) in expectedAt {
            if now >= time + Self.readTime {
                expectedAt[file] = nil
                if isMissing(file) { disproved.insert(file) }
            } else if isMissing(file) {
                rest[file.listener] = time == now ? nil : .uncertain
                let text: String = "listener \(file.listener) needs \(file.path)"
                if time == now { unverified[file.address] = min(unverified[file.address] ?? text, text) }
            }
        }
        return .running(rest, version: version)
    }
}
