import LoadBalancerModel
import Primitives
import Readiness

/// Excuses the certificate files that may appear only with the resources before a listener's virtual IP.
struct AwaitedFiles {
    /// A listener's file that would come with earlier resources of a virtual IP, which do not run here.
    struct Expectation: Hashable {
        let listener: String
        let address: ResourceName
        let path: String
        /// Whether only a link could lead from its path to those resources.
        var needsLink: Bool = false

        func explains(_ file: MissingFile) -> Bool { file.path == path && (file.isBehindLink || !needsLink) }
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

    /// Whether a file is not due yet.
    func expects(_ file: MissingFile) -> Bool { expectedAt.keys.contains { $0.explains(file) } }

    /// The proxy's condition without the faults that an expected file causes.
    mutating func excuse(_ proxy: ProxyCondition, expecting expected: [Expectation], now: Instant) -> ProxyCondition {
        unverified = [:]
        guard case .running(let faults, let version) = proxy else { return proxy }
        func isMissing(_ file: Expectation) -> Bool {
            if case .notListening(_, let missing?)? = faults[file.listener] { file.explains(missing) } else { false }
        }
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
