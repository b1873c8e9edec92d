public import Primitives

/// The settings of a listener that may differ between nodes.
extension Listener {
    /// Whether some of its log targets are for one node only.
    public var hasPerNodeLogTarget: Bool { accessLog?.targets?.contains { $0.node != nil } == true }

    /// Its log targets; setting none turns the access log off.
    public var logTargets: [LogTarget] {
        get { accessLog?.targets ?? [] }
        set {
            var settings: AccessLogSettings = accessLog ?? AccessLogSettings()
            settings.targets = newValue.isEmpty ? nil : newValue
            accessLog = settings == AccessLogSettings() ? nil : settings
        }
    }

    /// The listener with only the log targets of one node, as its proxy gets it.
    public func logging(on node: NodeName) -> Listener {
        guard hasPerNodeLogTarget else { return self }
        var result: Listener = self
        result.logTargets = logTargets.filter { $0.node == nil || $0.node == node }.map { $0.limited(to: nil) }
        return result
    }

    /// The listener with each path of a certificate, key, CA or revocation list replaced.
    public func mappingTLSPaths(_ transform: (String) -> String) -> Listener {
        func mapped(_ tls: ListenerTLS) -> ListenerTLS {
            var new: ListenerTLS = tls
            (new.certificates, new.lists) = (tls.certificates.map(transform), tls.lists?.map(transform))
            (new.key, new.authority) = (tls.key.map(transform), tls.authority.map(transform))
            new.revocations = tls.revocations.map(transform)
            return new
        }
        func mapped(_ tls: ServerTLS) -> ServerTLS {
            var new: ServerTLS = tls
            (new.certificate, new.key) = (tls.certificate.map(transform), tls.key.map(transform))
            (new.authority, new.revocations) = (tls.authority.map(transform), tls.revocations.map(transform))
            return new
        }
        var result: Listener = self
        result.tls = tls.map(mapped)
        for (index, bind) in (bindSettings ?? []).enumerated() {
            result.bindSettings?[index].tls = bind.tls.map(mapped)
        }
        for (index, server) in servers.enumerated() {
            result.servers[index].tls = server.tls.map(mapped)
            result.servers[index].check?.tls?.settings = server.check?.tls?.settings.map(mapped)
        }
        return result
    }

    /// The paths of its certificates, keys, CAs and revocation lists.
    public var tlsPaths: Set<String> {
        var paths: Set<String> = []
        _ = mappingTLSPaths { paths.insert($0).memberAfterInsert }
        return paths
    }
}

extension LogTarget {
    /// The same target for one node, or for nil for all.
    public func limited(to node: NodeName?) -> LogTarget {
        var result: LogTarget = self
        result.node = node
        return result
    }
}

extension TLSPath {
    /// The path with the placeholder wherever a node's name stands between characters other than letters and digits.
    public static func generalize(_ path: String, node: String) -> String {
        func isPartOfName(_ character: Character?) -> Bool { character.map { $0.isLetter || $0.isNumber } ?? false }
        var result: String = ""
        var start: String.Index = path.startIndex
        for range in path.ranges(of: node)
        where !range.isEmpty && !isPartOfName(path[..<range.lowerBound].last)
            && !isPartOfName(path[range.upperBound...].first)
        {
            result += path[start..<range.lowerBound] + nodePlaceholder
            start = range.upperBound
        }
        return result + path[start...]
    }
}
