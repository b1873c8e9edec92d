import LoadBalancerModel
import RuleLanguage

extension Listener {
    /// The listener without the settings that the release of protocol level 4 reported as not carried over.
    var reducedToLevel4: Listener {
        var result: Listener = self
        result.prefersLastServer = nil
        result.tls?.curves = nil
        for index in (bindSettings ?? []).indices { result.bindSettings?[index].tls?.curves = nil }
        result.rules?.serverSNI = nil
        result[.httpRequest] = self[.httpRequest].filter { !$0.hasPrefix("set-timeout ") }
        result[.httpResponse] = self[.httpResponse].filter { !$0.hasPrefix("set-timeout ") } + self[.httpAfterResponse]
        result[.httpAfterResponse] = []
        result.servers.removeAll { ($0.addressSlot ?? 1) > 1 || $0.portOffset != nil }
        for index in result.servers.indices {
            result.servers[index].addressSlot = nil
            result.servers[index].preferredFamily = nil
            result.servers[index].tls?.curves = nil
            result.servers[index].check?.tls?.settings?.curves = nil
            result.servers[index].check?.initialState = nil
        }
        return result
    }
}
