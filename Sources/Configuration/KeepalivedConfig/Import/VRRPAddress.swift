import ClusterModel
import ImportReport
import Primitives

/// A line of `virtual_ipaddress` or `virtual_ipaddress_excluded`.
struct VRRPAddress {
    let origin: Origin
    var virtualIP: VirtualIP

    /// The options that take a value and have no counterpart.
    private static let unsupportedWithValue: Set<String> = ["scope", "peer", "track_group"]

    /// Nil, with a finding, if the line does not begin with an address.
    init?(_ statement: Statement, interface: String, report: inout Report) {
        let parts: [Substring] = statement.keyword.split(separator: "/", maxSplits: 1, omittingEmptySubsequences: false)
        guard let address: IPAddress = IPAddress(String(parts[0])) else {
            report.add(.missing, statement.origin, statement.keyword, "it is not an IP address")
            return nil
        }
        origin = statement.origin
        // Without a mask keepalived adds a host address, where IPaddr2 would take the subnet's prefix.
        virtualIP = VirtualIP(address: address, prefixLength: address.bits, interface: interface)
        if parts.count == 2 { set("cidr_netmask", String(parts[1]), as: "the prefix", &report) }
        var label: String?
        var rest: ArraySlice<String> = statement.arguments[...]
        while let option: String = rest.popFirst() {
            switch option {
            case "dev" where !rest.isEmpty: virtualIP.interface = rest.popFirst()
            case "label" where !rest.isEmpty: label = rest.popFirst()
            case "brd", "broadcast": set("broadcast", rest.popFirst() ?? "", as: option, &report)
            case "preferred_lft": set(option, rest.popFirst() ?? "", as: option, &report)
            case "noprefixroute": set(option, "true", as: option, &report)
            case "-nodad": set("nodad", "false", as: option, &report)
            case "scope" where rest.first == "global": rest.removeFirst()
            default:
                if Self.unsupportedWithValue.contains(option) { _ = rest.popFirst() }
                report.add(.missing, origin, "\(option) of \(address)", "a virtual IP has no such option")
            }
        }
        if let label { setLabel(label, &report) }
        for child in statement.children { Keywords.list(child, in: &report) }
    }

    private mutating func setLabel(_ label: String, _ report: inout Report) {
        let prefix: String = "\(virtualIP.interface ?? ""):"
        if label == virtualIP.interface { return }
        guard virtualIP.address.family == .v4 else {
            return report.add(.note, origin, "label of \(virtualIP.address)", "Linux labels only IPv4 addresses")
        }
        let suffix: Substring = label.hasPrefix(prefix) ? label.dropFirst(prefix.count) : ""
        if suffix.isEmpty || suffix.utf8.contains(where: { $0 == 0x2F || $0 <= 0x20 || $0 > 0x7E }) {
            return set("label", label, as: "label", &report)
        }
        set("iflabel", String(suffix), as: "label", &report)
    }

    private mutating func set(_ parameter: String, _ value: String, as option: String, _ report: inout Report) {
        do throws(VirtualIPParameterError) {
            try virtualIP.set(parameter: parameter, to: value)
        } catch {
            report.add(.missing, origin, "\(option) of \(virtualIP.address)", "expected \(error.expected)")
        }
    }
}
