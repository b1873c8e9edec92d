public import Primitives

/// Two nodes behind the same address and plug, so that fencing one of them would power off the other.
public struct PlugConflict: Hashable, Sendable, CustomStringConvertible {
    /// A node and the device that is to fence it.
    public struct Target: Hashable, Sendable {
        /// The device's name.
        public let device: String
        /// The node.
        public let node: NodeName
    }

    /// How to resolve a conflict.
    public static let remedy: String =
        "correct ip, or give each node its own plug in pcmk_host_map; to swap two devices, disable one of them first"

    /// The target that sorts first.
    public let first: Target
    /// The other target.
    public let second: Target

    /// The problem in one sentence.
    public var description: String {
        "\(first.node) (\(first.device)) and \(second.node) (\(second.device)) have the same address and plug, "
            + "so a fence would power off the wrong node"
    }

    /// Whether the device with this name is one of the two.
    public func involves(_ device: String) -> Bool { first.device == device || second.device == device }

    /// Every conflicting pair among the enabled devices.
    ///
    /// A pair does not depend on other devices or their order, so a stepwise repair never adds a new problem.
    public static func all(in devices: [FenceDevice]) -> [PlugConflict] {
        var users: [Outlet: [Target]] = [:]
        var conflicts: [PlugConflict] = []
        for device in devices.sorted(by: { $0.name < $1.name }) where device.disabled == nil {
            // The query for its nodes accepts at most one.
            if device.isAskedForHosts, device.controlsOneHost { continue }
            for node in device.targets.keys.sorted() {
                let target: Target = Target(device: device.name, node: node)
                var seen: Set<Target> = []
                for outlet in Outlet.all(of: node, on: device) {
                    for other in users[outlet] ?? [] where other.node != node && seen.insert(other).inserted {
                        conflicts.append(PlugConflict(first: other, second: target))
                    }
                    users[outlet, default: []].append(target)
                }
            }
        }
        return conflicts
    }
}

/// What a fence device switches, in a form that does not depend on spelling.
private struct Outlet: Hashable {
    /// The parameters that select a host behind one address, apart from the plug.
    private static let selectors: Set<String> = [
        "datacenter", "domain", "filter", "managed", "partition", "suborg", "switch", "systems_uri", "target", "uuid",
    ]
    /// The parameters that do not tell two services apart, besides timeouts.
    private static let neutral: Set<String> = ["delay", "plug", "port", "power_wait", "retry_on", "verbose"]

    let service: String
    let scope: [String: String]
    let plug: String

    static func all(of node: NodeName, on device: FenceDevice) -> [Outlet] {
        var values: [String: String] = [:]
        for (name, value) in device.parameters.sorted(by: { $0.key < $1.key }) where !value.isEmpty {
            values[String(name.map { $0 == "-" ? "_" : $0 })] = value
        }
        let plugs: [String] = (device.fixedPlug ?? device.plug(of: node)).split(separator: ",").map { plug in
            UInt(plug).map { String($0) } ?? String(plug)
        }
        guard let host: String = values["ip"] ?? values["ipaddr"], values["port_as_ip"] == nil else {
            // Any parameter of a cloud's agent may select another region or project.
            let scope: [String: String] = values.filter { !neutral.contains($0.key) && !$0.key.hasSuffix("_timeout") }
            return plugs.map { Outlet(service: device.agent, scope: scope, plug: $0) }
        }
        let service: String = endpoint(host, port: values["ipport"])
        let scope: [String: String] = values.filter { selectors.contains($0.key) }
        // A Redfish service with several systems selects one by the plug.
        let selectsSystem: Bool =
            device.agent == "fence_haven_redfish" && scope["systems_uri"] == nil
            && (plugs != [node] || device.targets != [node: ""])
        let usesPlug: Bool = !device.hasSingleHostAgent || selectsSystem
        return (usesPlug ? plugs : [""]).map { Outlet(service: service, scope: scope, plug: $0) }
    }

    /// The standard ports of SSH, Telnet, HTTP, SNMP, HTTPS and IPMI all lead to the same device.
    private static func endpoint(_ text: String, port: String?) -> String {
        let parts: [Substring] = text.split(separator: ":", omittingEmptySubsequences: false)
        let host: String = parts.count == 2 ? String(parts[0]) : text.filter { !"[]".contains($0) }
        let name: String = IPAddress(host)?.description ?? host.lowercased()
        guard let number: UInt16 = UInt16(parts.count == 2 ? String(parts[1]) : port ?? ""),
            ![22, 23, 80, 161, 443, 623].contains(number)
        else { return name }
        return "\(name) \(number)"
    }
}
