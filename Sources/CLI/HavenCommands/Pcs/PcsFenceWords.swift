import ClusterModel
import ConfigurationSchema

/// Removes from the arguments of `stonith create` and `update` what Pacemaker needs because its fence devices are
/// resources.
struct PcsFenceWords {
    /// The arguments for `FenceDeviceWords`.
    private(set) var parameters: [String] = []
    /// What `meta target-role` asks for; nil if it is not given.
    private(set) var isEnabled: Bool?
    private(set) var notes: [String] = []

    init(_ words: [String]) throws(CommandFailure) {
        var section: String = "params"
        var ignored: [String] = []
        for word in words {
            if ["op", "meta", "params"].contains(word) {
                section = word
            } else if section == "params" {
                add(parameter: word)
            } else if let setting: Setting = Setting(word), section == "meta" {
                if try !take(meta: setting) { ignored.append(setting.name) }
            } else if let setting: Setting = Setting(word), setting.name.hasPrefix("pcmk_") {
                add(parameter: word)
            } else if Setting(word) == nil {
                ignored.append(section == "op" ? "op \(word)" : word)
            }
        }
        guard !ignored.isEmpty else { return }
        notes.append(
            "ignored: \(ignored.joined(separator: ", ")). A fence device is not a resource; every node checks it once "
                + "per stonith-check-interval"
        )
    }

    /// Refuses an agent that leaves the node running, before its parameters are read and secrets are asked for.
    static func checkAgent(_ agent: String) throws(CommandFailure) {
        let name: String = agent.hasPrefix("stonith:") ? String(agent.dropFirst("stonith:".count)) : agent
        guard let kind: NonPowerFencing = NonPowerFencing(agent: name), kind.isRefused else { return }
        let text: String = "\(name) \(kind.effect), so a fenced node could keep running its resources"
        throw CommandFailure(.failed, "\(text); \(kind.remedy)")
    }

    private mutating func take(meta setting: Setting) throws(CommandFailure) -> Bool {
        if setting.name == "provides", !setting.value.isEmpty {
            let remedy: String = "use a fence agent that switches power, without provides"
            throw CommandFailure(
                .usage,
                "unfencing is not supported, because only a node that is off is safe; \(remedy)"
            )
        }
        guard setting.name == "target-role" else { return false }
        isEnabled = setting.value.lowercased() != "stopped"
        return true
    }

    private mutating func add(parameter word: String) {
        guard let setting: Setting = Setting(word) else { return parameters.append(word) }
        let isOwn: Bool = setting.name.hasPrefix("pcmk_")
        if setting.name == "action", ["off", "reboot"].contains(setting.value.lowercased()) {
            parameters.append("pcmk_reboot_action=\(setting.value.lowercased())")
            notes.append("\(word) is stored as pcmk_reboot_action=\(setting.value.lowercased())")
        } else if setting.name == "pcmk_monitor_timeout" {
            parameters.append(word)
        } else if setting.name == "stonith-timeout" || (isOwn && setting.name.hasSuffix("_timeout")) {
            notes.append("\(setting.name) is ignored: the property stonith-timeout limits each fence")
        } else if isOwn, setting.name.hasSuffix("_retries") {
            notes.append("\(setting.name) is ignored: a failed request is repeated until stonith-timeout")
        } else if setting.name == "priority" {
            notes.append("priority is ignored: devices are tried in order of creation, or by haven stonith level")
        } else if setting.name == "pcmk_monitor_action" {
            notes.append("pcmk_monitor_action is ignored: a check always runs monitor and status")
        } else if word != "pcmk_off_action=off", word != "pcmk_host_argument=port", word != "pcmk_host_argument=plug" {
            parameters.append(word)
        }
    }
}
