import Primitives

/// Checks the address of a `bind`, `server` or `log` line as HAProxy does.
enum AddressSyntax {
    private static let networkPrefixes: [String] = ["ipv4", "ipv6", "tcp", "udp", "quic", "mptcp"]

    /// Returns the host name, if the address has one.
    static func check(_ address: Substring, isBind: Bool) throws(Explanation) -> String? {
        guard let (host, port) = split(address) else { return nil }
        let ports: [Int] = port.split(separator: "-").map { Int($0) ?? -1 }
        guard ports.allSatisfy(((isBind ? 1 : 0)...65_535).contains), !isBind || !ports.isEmpty else {
            throw Explanation("the address needs a port from 1 to 65535")
        }
        if host.isEmpty || host == "*" || IPAddress(host) != nil { return nil }
        guard mayBeHostName(host) else { throw Explanation("\"\(host)\" is no IP address or host name") }
        return host
    }

    /// Whether a network address has no port, or one that follows the client's.
    static func lacksFixedPort(_ address: String) -> Bool {
        split(address[...]).map { $0.port.first?.isNumber != true || Int($0.port) == 0 } ?? false
    }

    /// Nil for a socket that has no network address.
    private static func split(_ address: Substring) -> (host: String, port: Substring)? {
        if address.hasPrefix("/") || address.contains("@") && !networkPrefixes.contains(where: address.hasPrefix) {
            return nil
        }
        return hostAndPort(address.split(separator: "@").last ?? "")
    }

    /// As in HAProxy, the last colon starts the port, even in an IPv6 address without brackets.
    static func hostAndPort(_ text: Substring) -> (host: String, port: Substring) {
        let colon: Substring.Index = (text.hasSuffix("]") ? nil : text.lastIndex(of: ":")) ?? text.endIndex
        return (text[..<colon].filter { $0 != "[" && $0 != "]" }, text[colon...].dropFirst().prefix { $0 != "/" })
    }

    /// Whether a text is an address or a host name, with an optional mask.
    static func isNetwork(_ text: String) -> Bool {
        let parts: [String] = text.split(separator: "/", maxSplits: 1, omittingEmptySubsequences: false).map(
            String.init
        )
        let bits: Int = IPAddress(parts[0]).map { $0.bytes.count * 8 } ?? 32
        return (IPAddress(parts[0]) != nil || mayBeHostName(parts[0]))
            && (parts.count == 1 || IPAddress(parts[1]) != nil || (0...bits).contains(Int(parts[1]) ?? -1))
    }

    /// What must resolve for such a network.
    static func requirements(ofNetwork text: String) -> [SyntaxCheck.Requirement] {
        let host: String = String(text.prefix { $0 != "/" })
        return IPAddress(host) == nil ? [.hostName(host)] : []
    }

    /// The C library also resolves short forms of addresses, such as 127.1.
    private static func mayBeHostName(_ text: String) -> Bool {
        let labels: [Substring] = text.split(separator: ".")
        if labels.count >= 4, labels.allSatisfy({ Int($0) != nil }) {
            return labels.count == 4 && labels.allSatisfy { UInt8($0) != nil }
        }
        return !text.isEmpty && text.allSatisfy { $0.isLetter || $0.isNumber || "-._".contains($0) }
    }
}
