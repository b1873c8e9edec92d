public import ConfigurationSchema

extension ListenerTLS {
    /// Applies a TLS keyword of a `bind` line, and takes its value from `rest`.
    ///
    /// Returns false for an unknown keyword.
    public mutating func read(_ keyword: String, from rest: inout ArraySlice<String>) throws(WordProblem) -> Bool {
        if TLSVersion.read(keyword, lowest: &lowestVersion, highest: &highestVersion) { return true }
        guard let option: OptionDescription = Self.options[keyword] else { return false }
        let value: String = option.values == .boolean ? "true" : try rest.value(of: keyword)
        switch keyword {
        case "crt": certificates.append(try Values.path(keyword, value))
        case "crt-list": lists.add(try Values.path(keyword, value))
        default: try Self.options.apply(Setting(name: keyword, value: value), to: &self, bare: .milliseconds)
        }
        return true
    }

    /// The keywords that `read` reads back.
    var keywords: [String] {
        let files: [String] = certificates.flatMap { ["crt", $0] } + (lists ?? []).flatMap { ["crt-list", $0] }
        let others: [Setting] = Self.options.settings(of: self).filter {
            !ListenerTLSOptions.certificateSources.contains($0.name)
        }
        return files + others.flatMap { Self.options[$0.name]?.values == .boolean ? [$0.name] : [$0.name, $0.value] }
    }
}

extension ServerTLS {
    /// Applies a TLS keyword of a `server` line, and takes its value from `rest`.
    ///
    /// Returns false for an unknown keyword.
    public mutating func read(_ keyword: String, from rest: inout ArraySlice<String>) throws(WordProblem) -> Bool {
        if TLSVersion.read(keyword, lowest: &lowestVersion, highest: &highestVersion) { return true }
        guard let option: OptionDescription = Self.options[keyword] else { return false }
        let value: String = option.values == .flag ? "" : try rest.value(of: keyword)
        try Self.options.apply(Setting(name: keyword, value: value), to: &self, bare: .milliseconds)
        return true
    }
}

extension TLSVersion {
    /// Applies one of HAProxy's older keywords for versions.
    ///
    /// Returns false for any other keyword.
    fileprivate static func read(_ keyword: String, lowest: inout TLSVersion?, highest: inout TLSVersion?) -> Bool {
        switch keyword {
        // These versions are never enabled.
        case "no-sslv3", "no-tlsv10", "no-tlsv11": break
        case "no-tlsv12": lowest = .tls13
        case "no-tlsv13": highest = .tls12
        case "force-tlsv12": (lowest, highest) = (.tls12, .tls12)
        case "force-tlsv13": (lowest, highest) = (.tls13, .tls13)
        default: return false
        }
        return true
    }
}

extension ArraySlice<String> {
    /// Removes and returns the value that follows a keyword.
    mutating func value(of keyword: String) throws(WordProblem) -> String {
        guard let value: String = popFirst() else { throw WordProblem(keyword, "\"\(keyword)\" requires a value") }
        return value
    }
}
