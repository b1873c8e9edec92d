import RuleLanguage

/// What a pool's name says that it is for.
///
/// Every word must fit, so that `maintenance-api` or `acme-shop` remains an ordinary pool.
enum PoolPurpose: CaseIterable {
    case challenges
    case maintenance
    case refusal

    private static let fillers: Set<Substring> = [
        "b", "be", "bk", "back", "backend", "pool", "server", "servers", "srv", "http", "https", "page", "mode",
    ]

    private var words: Set<Substring> {
        switch self {
        case .challenges: ["certbot", "letsencrypt"]
        case .maintenance: ["maintenance", "maint", "sorry"]
        case .refusal: ["blackhole", "block", "blocked", "deny", "denied", "drop", "null", "reject"]
        }
    }

    init?(name: String) {
        let own: Set<Substring> = Set(name.lowercased().split { !$0.isLetter }).subtracting(Self.fillers)
        guard !own.isEmpty, let purpose: PoolPurpose = Self.allCases.first(where: { own.isSubset(of: $0.words) }) else {
            return nil
        }
        self = purpose
    }
}

extension Listener {
    /// Whether it has a page for status 503 that it does not inherit along with pools that have servers.
    func hasOwnErrorPage(among listeners: [Listener]) -> Bool {
        guard let page: String = rules?.errorFiles?.last(where: { $0.hasPrefix("503 ") }) else { return false }
        return !page.hasSuffix("/503.http")
            && !listeners.contains { !$0.servers.isEmpty && $0.rules?.errorFiles?.contains(page) == true }
    }
}

extension Condition {
    /// Whether it holds only for an ACME challenge, while another pool has no server, or never.
    var isExceptional: Bool {
        if isInverted {
            return alternatives.contains { $0.count == 1 && $0[0].isExceptional(if: false) }
        }
        return alternatives.allSatisfy { $0.contains { $0.isExceptional(if: true) } }
    }
}

extension Condition.Term {
    fileprivate func isExceptional(if holds: Bool) -> Bool {
        holds != isNegated
            ? criteria.allSatisfy(\.matchesExceptionally) : criteria.contains(where: \.failsExceptionally)
    }
}

extension Criterion {
    fileprivate var matchesExceptionally: Bool {
        switch expression.fetch {
        case .boolean(false): expression.converters.isEmpty
        case .usableServers:
            patterns.allSatisfy { if case .range(let range) = $0 { range.upperBound < 1 } else { false } }
                && !patterns.isEmpty && expression.converters.isEmpty
        default: files.isEmpty && !patterns.isEmpty && patterns.allSatisfy(\.isChallenge)
        }
    }

    fileprivate var failsExceptionally: Bool {
        guard case .usableServers = expression.fetch, expression.converters.isEmpty else { return false }
        return patterns.contains {
            if case .range(let range) = $0 { range.contains(1) && range.upperBound == .max } else { false }
        }
    }
}

extension MatchPattern {
    /// Whether it names the path of ACME's HTTP challenge (RFC 8555, section 8.3).
    var isChallenge: Bool {
        guard case .text(let text) = self, !text.contains("|") else { return false }
        return text == "acme-challenge" || text.contains("/acme-challenge") || text.hasPrefix("acme-challenge/")
    }
}
