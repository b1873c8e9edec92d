import ConfigurationSchema
public import Primitives

/// A value that an IPaddr2 parameter cannot have.
public struct VirtualIPParameterError: Error, Hashable, Sendable {
    /// What the parameter takes, such as "true or false".
    public let expected: String
}

/// IPaddr2's parameters as text, for the command line, cluster files and imports.
extension VirtualIP {
    /// The parameters beside `ip`.
    ///
    /// Set them in this order: as in IPaddr2, a label in `nic` overrides `iflabel`.
    public static let parameterNames: [String] = agentParameterNames + ["label"]
    /// Those that IPaddr2 has too.
    public static let agentParameterNames: [String] = [
        "cidr_netmask", "iflabel", "nic", "broadcast", "preferred_lft", "noprefixroute", "nodad", "arp_interval",
        "arp_count", "arp_count_refresh", "arp_bg",
    ]

    /// An address without `cidr_netmask`.
    public init(detectingPrefixOf address: IPAddress) {
        self.init(address: address, prefixLength: address.bits)
        options = VirtualIPOptions()
        options?.detectsPrefix = true
    }

    /// Sets one of `parameterNames`.
    ///
    /// `options` stays nil as long as none is set.
    public mutating func set(parameter name: String, to text: String) throws(VirtualIPParameterError) {
        var changed: VirtualIPOptions = options ?? VirtualIPOptions()
        let isIPv4: Bool = address.family == .v4
        switch name {
        case "cidr_netmask":
            let mask: Int? = isIPv4 ? IPAddress(text)?.maskLength : nil
            prefixLength = if let mask { mask } else { try Self.number(text, 1...address.bits) }
            changed.detectsPrefix = nil
        case "nic":
            let parts: [Substring] = text.split(separator: ":", maxSplits: 1, omittingEmptySubsequences: false)
            interface = String(parts[0])
            if parts.count == 2, !parts[1].isEmpty { changed.label = String(parts[1]) }
        case "iflabel": changed.label = text
        case "label": changed.wholeLabel = text
        case "broadcast": changed.broadcast = try Self.broadcast(text)
        // IPaddr2's defaults of its IPv6 parameters are valid for IPv4 too.
        case "preferred_lft" where isIPv4 && text == "forever", "nodad" where isIPv4 && Bool(word: text) == false: break
        case "preferred_lft":
            changed.preferredLifetime = text == "forever" ? VirtualIPOptions.forever : UInt32(text)
            if changed.preferredLifetime == nil { throw VirtualIPParameterError(expected: "seconds, or forever") }
        case "noprefixroute": changed.noPrefixRoute = try Self.flag(text)
        case "nodad": changed.noDAD = try Self.flag(text)
        case "arp_interval":
            changed.arpInterval = Milliseconds(text, bare: .milliseconds)
            if changed.arpInterval == nil { throw VirtualIPParameterError(expected: "milliseconds, such as 200") }
        case "arp_count": changed.arpCount = try Self.number(text, ConfigurationLimits.arpCount)
        case "arp_count_refresh":
            changed.arpRefreshCount = try Self.number(text, 0...ConfigurationLimits.arpCount.upperBound)
        case "arp_bg": changed.arpBackground = try Self.flag(text)
        default: throw VirtualIPParameterError(expected: "one of \(Self.parameterNames.joined(separator: ", "))")
        }
        options = changed == VirtualIPOptions() ? nil : changed
    }

    private static func number(_ text: String, _ range: ClosedRange<Int>) throws(VirtualIPParameterError) -> Int {
        if let number: Int = Int(text), range.contains(number) { return number }
        throw VirtualIPParameterError(expected: "a number from \(range.lowerBound) to \(range.upperBound)")
    }

    private static func flag(_ text: String) throws(VirtualIPParameterError) -> Bool {
        if let flag: Bool = Bool(word: text) { return flag }
        throw VirtualIPParameterError(expected: "true or false")
    }

    private static func broadcast(_ text: String) throws(VirtualIPParameterError) -> BroadcastAddress {
        if text == "+" { return .highest }
        if text == "-" { return .lowest }
        if let address: IPAddress = IPAddress(text), address.family == .v4 { return .address(address) }
        throw VirtualIPParameterError(expected: "an IPv4 address, + or -")
    }
}
