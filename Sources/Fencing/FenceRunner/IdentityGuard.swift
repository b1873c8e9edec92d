internal import ClusterModel
internal import FenceProtocol
internal import LinuxIO
internal import Primitives

/// Reads the system UUID behind IPMI and Redfish devices, and sends no "off" to the BMC of another node.
final class IdentityGuard {
    /// What is known about one definition of a device.
    private struct Readings {
        let probe: FenceDevice
        /// Kept through empty answers, because firmware may forget the UUID while its host is off.
        var uuids: [NodeName: [SystemUUID]] = [:]
        /// A stock agent may log in where the built-in client cannot, and repeated failures would lock the account.
        var isRefused: Bool = false
    }

    /// How long reading a UUID may take.
    private static let timeout: Duration = .seconds(15)
    /// More than a cluster has, so only deleted devices can fill the table.
    private static let mostDevices: Int = 1024
    /// The parameters of the stock agents that the built-in clients need.
    private static let loginParameters: Set<String> = [
        "ip", "ipaddr", "ipport", "username", "login", "password_script", "passwd_script", "privlvl", "ssl_insecure",
        "redfish_uri", "redfish-uri", "systems_uri", "systems-uri",
    ]

    var identities: NodeIdentities = NodeIdentities()
    private let queue: DeviceQueue
    private var readings: [String: Readings] = [:]

    init(queue: DeviceQueue) { self.queue = queue }

    /// What the last reading proves.
    func verdict(on device: FenceDevice, for node: NodeName) -> NodeIdentities.Verdict {
        identities.verdict(on: known(device)?.uuids[node] ?? [], for: node)
    }

    /// Why the device must not be used for the node; nil if nothing is proven against it.
    func objection(to device: FenceDevice, for node: NodeName) -> String? {
        guard case .belongsTo(let owner) = verdict(on: device, for: node) else { return nil }
        return "its system UUID is that of \(owner), so it is not used for \(node); "
            + "correct it: haven stonith update \(device.name) ip=ADDRESS"
    }

    /// Reads the UUID again; returns nil, without calling `completion`, if that could prove nothing.
    func refresh(
        _ device: FenceDevice,
        for node: NodeName,
        _ urgency: DeviceTurns.Urgency,
        within time: Duration,
        completion: @escaping () -> Void
    ) -> Cancel? {
        guard identities.canJudge(node), let probe: FenceDevice = Self.probe(for: device),
            known(device)?.isRefused != true
        else { return nil }
        let timeout: Duration = min(time, Self.timeout)
        let limit: DeviceQueue.TimeLimit =
            urgency == .check ? .timeout(timeout) : .deadline(Clock.monotonic() + timeout)
        return queue.ask(.identify, node: node, device: probe, urgency, within: limit) { [self] answer in
            var entry: Readings = known(device) ?? Readings(probe: probe)
            if case .listed(let output) = answer {
                let lines: [Substring] = String(decoding: output, as: UTF8.self).split(separator: "\n")
                let uuids: [SystemUUID] = lines.compactMap { SystemUUID(String($0)) }.filter { !$0.isPlaceholder }
                if !uuids.isEmpty || entry.uuids[node] == nil { entry.uuids[node] = uuids }
            }
            if case .hopeless(_, .refused) = answer { entry.isRefused = probe.agent != device.agent }
            if readings.count > Self.mostDevices { readings = [:] }
            readings[device.name] = entry
            completion()
        }
    }

    /// Sends "off", after reading the UUID unless a check has already cleared the device.
    func powerOff(
        _ node: NodeName,
        by device: FenceDevice,
        deadline: Instant,
        completion: @escaping (FenceAnswer) -> Void
    ) -> Cancel {
        let send: () -> Cancel = { [queue] in
            queue.ask(.off, node: node, device: device, .fence, within: .deadline(deadline), completion: completion)
        }
        if known(device)?.uuids[node] != nil, objection(to: device, for: node) == nil { return send() }
        var isCancelled: Bool = false
        var cancelOff: Cancel?
        let proceed: () -> Void = { [self] in
            if let reason: String = objection(to: device, for: node) { return completion(.hopeless(reason, .lasting)) }
            if isCancelled { return completion(.failed("off was not sent")) }
            cancelOff = send()
        }
        let time: Duration = (deadline - Clock.monotonic()) / 4
        let cancelReading: Cancel? = refresh(device, for: node, .fence, within: time, completion: proceed)
        if cancelReading == nil {
            guard objection(to: device, for: node) != nil else { return send() }
            queue.later(proceed)
        }
        return { extent in
            isCancelled = true
            (cancelOff ?? cancelReading)?(extent)
        }
    }

    private func known(_ device: FenceDevice) -> Readings? {
        readings[device.name].flatMap { $0.probe == Self.probe(for: device) ? $0 : nil }
    }

    /// The same BMC as a device of a built-in agent; nil if there is no such client, or requests are bridged.
    private static func probe(for device: FenceDevice) -> FenceDevice? {
        guard let kind: BMCProtocol = device.bmcProtocol, device.parameters["target"] == nil,
            device.parameters["port_as_ip"] == nil
        else { return nil }
        var probe: FenceDevice = device.secretsApart
        // A fence that has waited for the delay removes it.
        probe.parameters["delay"] = nil
        guard NativeAgent(rawValue: device.agent) == nil else { return probe }
        probe.agent = (kind == .ipmi ? NativeAgent.ipmi : .redfish).rawValue
        probe.parameters = probe.parameters.filter { loginParameters.contains($0.key) }
        if kind == .ipmi { probe.parameters["guid"] = "any" }
        return probe
    }
}
