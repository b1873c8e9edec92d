public import ConfigurationSchema
public import Primitives

extension ActionFailurePolicies {
    /// The values of `on-fail` that an operation accepts.
    public static func choices(for operation: String) -> [OnFail] {
        switch operation {
        case "monitor", "promote": OnFail.allCases
        case "stop": [.fence, .block, .ignore, .standby]
        default: OnFail.allCases.filter { $0 != .demote }
        }
    }

    /// The policy of an operation by its name.
    ///
    /// Assigning the default stores nil, which needs no new protocol level.
    public subscript(operation: String) -> OnFail? {
        get { ["start": start, "stop": stop, "promote": promote, "demote": demote][operation] ?? nil }
        set {
            switch operation {
            case "start": start = newValue == .restart ? nil : newValue
            case "stop": stop = newValue == .fence ? nil : newValue
            case "promote": promote = newValue == .restart ? nil : newValue
            case "demote": demote = newValue == .restart ? nil : newValue
            default: break
            }
        }
    }
}

extension OperationSettings {
    /// Sets `on-fail` of start, stop, promote or demote; nil restores the default.
    public mutating func setFailurePolicy(_ policy: OnFail?, of operation: String) {
        var policies: ActionFailurePolicies = failurePolicies ?? ActionFailurePolicies()
        policies[operation] = policy
        failurePolicies = policies == ActionFailurePolicies() ? nil : policies
    }
}

extension ConfigurationLimits {
    /// `arp_interval` of a virtual IP.
    public static let arpInterval: ClosedRange<Milliseconds> = 1...60_000
    /// `arp_count` of a virtual IP; `arp_count_refresh` may also be 0.
    public static let arpCount: ClosedRange<Int> = 1...1000
    /// The bytes of an address label, which includes the interface name and a colon (IFNAMSIZ less the NUL).
    public static let addressLabel: Int = 15
}

extension Findings {
    /// Checks the monitor of the promoted role and the operations' own `on-fail`.
    ///
    /// Neither requires a promotable clone, because scripts create the resource first and make it promotable afterwards.
    mutating func checkOverrides(of resource: Resource, _ properties: ClusterProperties, _ place: ConfigurationPlace) {
        for operation in ["start", "stop", "promote", "demote"] {
            checkFence(resource.operations.failurePolicies?[operation], properties, place.at("\(operation)-on-fail"))
        }
        guard let monitor: RoleMonitor = resource.operations.promotedMonitor else { return }
        checkFence(monitor.onFail, properties, place.at("promoted-monitor-on-fail"))
        if case .ocf = resource.kind { return }
        add(place.at("promoted-monitor-role"), "only OCF resources can be promoted", remedy: "remove role=Promoted")
    }

    /// Checks the optional IPaddr2 parameters.
    mutating func checkOptions(of address: VirtualIP, _ place: ConfigurationPlace) {
        guard let options: VirtualIPOptions = address.options else { return }
        let isIPv4: Bool = address.address.family == .v4
        let misplaced: [(name: String, isSet: Bool)] =
            isIPv4
            ? [("preferred_lft", options.preferredLifetime != nil), ("nodad", options.noDAD != nil)]
            : [
                ("iflabel", options.label != nil), ("label", options.wholeLabel != nil),
                ("broadcast", options.broadcast != nil),
            ]
        for option in misplaced where option.isSet {
            let text: String = "\(option.name) applies only to \(isIPv4 ? "IPv6" : "IPv4") addresses"
            add(place.at(option.name), text, remedy: "remove it")
        }
        if case .address(let broadcast)? = options.broadcast, broadcast.family != .v4 {
            add(
                place.at("broadcast"),
                "broadcast \(broadcast) is not an IPv4 address",
                remedy: "use an IPv4 address, + or -"
            )
        }
        if let label: String = options.label { checkLabel(label, on: address.interface, place.at("iflabel")) }
        if let label: String = options.wholeLabel { checkWholeLabel(label, beside: options.label, place.at("label")) }
        if let interval: Milliseconds = options.arpInterval {
            checkRange(interval, ConfigurationLimits.arpInterval, "arp_interval", place.at("arp_interval"))
        }
        if let count: Int = options.arpCount {
            checkRange(count, ConfigurationLimits.arpCount, "arp_count", place.at("arp_count"))
        }
        if let count: Int = options.arpRefreshCount {
            let range: ClosedRange<Int> = 0...ConfigurationLimits.arpCount.upperBound
            checkRange(count, range, "arp_count_refresh", place.at("arp_count_refresh"))
        }
    }

    private mutating func checkWholeLabel(_ label: String, beside suffix: String?, _ place: ConfigurationPlace) {
        if suffix != nil { add(place, "label and iflabel are mutually exclusive", remedy: "remove one of them") }
        let limit: Int = ConfigurationLimits.addressLabel
        if !(1...limit).contains(label.utf8.count) || label.utf8.contains(where: { $0 < 0x20 || $0 == 0x7F }) {
            add(place, "label must have 1 to \(limit) bytes, and no control characters")
        }
    }

    private mutating func checkLabel(_ label: String, on interface: String?, _ place: ConfigurationPlace) {
        if label.isEmpty || label.unicodeScalars.contains(where: { $0 == "/" || $0.value <= 0x20 || $0.value > 0x7E }) {
            add(place, "iflabel must be printable ASCII without spaces and slashes")
        }
        // An interface that is detected later has a name of at least one byte.
        if (interface?.utf8.count ?? 1) + 1 + label.utf8.count > ConfigurationLimits.addressLabel {
            let text: String =
                "the label \(interface ?? "INTERFACE"):\(label) is longer than \(ConfigurationLimits.addressLabel) bytes"
            add(place, text, remedy: "use a shorter iflabel")
        }
    }
}
