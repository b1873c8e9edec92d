import ClusterModel
import ConfigurationSchema
import Primitives

/// The parameters of `IPaddr2`, on the command line and in cluster files.
enum VirtualIPWords {
    /// The parameter that selects the distribution's agent when it is false.
    static let native: String = "native"

    /// The parameters that the native virtual IP takes.
    private static let names: [String] = ["ip"] + VirtualIP.parameterNames + [native]

    /// Reads the parameters; nil after a problem that leaves no address to describe.
    static func read(_ given: [String: String], _ gathering: inout Gathering) -> ResourceKind? {
        // Like the OCF agent, treat an empty value as absent.
        var values: [String: String] = given.filter { !$0.value.isEmpty || !names.contains($0.key) }
        let text: String = values.removeValue(forKey: native) ?? "true"
        guard let isNative: Bool = gathering.attempt({ () throws(WordProblem) in try Values.boolean(native, text) })
        else { return nil }
        guard isNative else {
            return .ocf(OCFSpecification(provider: "heartbeat", type: "IPaddr2", parameters: values))
        }
        for name in values.keys.sorted() where !names.contains(name) { gathering.add(unknown(name)) }
        return address(values, &gathering).map(ResourceKind.virtualIP)
    }

    private static func unknown(_ name: String) -> WordProblem {
        let other: String = "native=false runs the distribution's IPaddr2 agent, which has more parameters"
        let remedy: String = NearestName.among(names, to: name).map { "did you mean \"\($0)\"? \(other)" } ?? other
        return WordProblem(name, "the virtual IP has no parameter \"\(name)\"", remedy: remedy)
    }

    private static func address(_ values: [String: String], _ gathering: inout Gathering) -> VirtualIP? {
        guard let text: String = values["ip"] else {
            gathering.add("ip", "the virtual IP has no address", remedy: "set ip=ADDRESS")
            return nil
        }
        guard let address = gathering.attempt({ () throws(WordProblem) in try Values.address("ip", text) }) else {
            return nil
        }
        var result: VirtualIP = VirtualIP(detectingPrefixOf: address)
        for name in VirtualIP.parameterNames {
            guard let value: String = values[name] else { continue }
            do throws(VirtualIPParameterError) { try result.set(parameter: name, to: value) } catch {
                gathering.add(name, "\(name) cannot be \"\(value)\"", remedy: "use \(error.expected)")
            }
        }
        return result
    }

    /// Whether a resource runs the distribution's IPaddr2, which is written as `native=false`.
    static func isDistributionAgent(_ agent: OCFSpecification) -> Bool {
        agent.provider == "heartbeat" && agent.type == "IPaddr2"
    }

    /// The parameters as `read` takes them.
    static func settings(_ address: VirtualIP) -> [Setting] {
        let options: VirtualIPOptions? = address.options
        let broadcast: String? =
            switch options?.broadcast {
            case .highest: "+"
            case .lowest: "-"
            case .address(let address): address.description
            case nil: nil
            }
        let lifetime: String? = options?.preferredLifetime.map { $0 == VirtualIPOptions.forever ? "forever" : "\($0)" }
        let values: [(name: String, value: String?)] = [
            ("ip", address.address.description), ("cidr_netmask", address.prefix?.description),
            ("nic", address.interface), ("iflabel", options?.label), ("broadcast", broadcast),
            ("preferred_lft", lifetime), ("noprefixroute", options?.noPrefixRoute?.description),
            ("nodad", options?.noDAD?.description), ("arp_interval", options?.arpInterval?.count.description),
            ("arp_count", options?.arpCount?.description), ("arp_count_refresh", options?.arpRefreshCount?.description),
            ("arp_bg", options?.arpBackground?.description), ("label", options?.wholeLabel),
        ]
        return values.compactMap { name, value in value.map { Setting(name: name, value: $0) } }
    }
}
