import ImportReport
import LoadBalancerModel

/// Writes out the HTTP versions of binds that do not name them.
struct BindVersions {
    private let draft: ProxyDraft
    /// `option disable-h2-upgrade`.
    private let refusesPreface: Bool

    init(draft: ProxyDraft) {
        self.draft = draft
        refusesPreface = draft.takeLast("option disable-h2-upgrade") != nil
    }

    /// Completes a bind, in which an empty ALPN list stands for `no-alpn`.
    func complete(_ line: inout BindLine, of directive: Directive) {
        let hasDefaultALPN: Bool = line.usesTLS && line.tls.protocols == nil
        if line.tls.protocols == [] { line.tls.protocols = nil }
        guard draft.isHTTP, line.httpProtocol == nil else { return }
        if hasDefaultALPN, draft.proxy.mode == .http, reliesOnHTTP2 {
            line.tls.protocols = [HTTPProtocol.h2.alpnName, HTTPProtocol.h1.alpnName]
            draft.report.add(.note, directive, "it gets alpn h2,http/1.1, the default since HAProxy 2.8")
        }
        // `proto` replaces the ALPN list, so it must not go where that may offer h2.
        if refusesPreface, !line.usesTLS || line.tls.lists == nil && line.tls.protocols?.contains("h2") != true {
            line.httpProtocol = .h1
        }
    }

    /// A file does not name its version of HAProxy, so this goes by whether its servers or rules expect HTTP/2.
    private var reliesOnHTTP2: Bool {
        let topology: Topology = draft.context.topology
        return ([draft.index] + topology.targets[draft.index]).contains { index in
            topology.proxies[index].directives.contains { $0.keyword != "bind" && Self.mentionsHTTP2($0) }
        }
    }

    private static func mentionsHTTP2(_ directive: Directive) -> Bool {
        let words: [String] = directive.words
        guard ["server", "server-template", "default-server"].contains(directive.keyword) else {
            return words.contains { ["HTTP_2.0", "ssl_fc_alpn"].contains($0) || $0.hasPrefix("application/grpc") }
        }
        return zip(words, words.dropFirst()).contains { keyword, value in
            (keyword == "proto" || keyword == "alpn") && value.split(separator: ",").contains("h2")
        }
    }
}
