public import ClusterModel
public import ConfigurationSchema
public import Primitives

/// Where a secret comes from; never from a command line, which every user of the machine can read.
public enum SecretSource: Hashable, Sendable {
    /// The first line of a file.
    case file(String)
    /// What is stored already.
    case stored
    /// The terminal, without echo.
    case prompt

    /// Reads `@FILE`, `****` or nothing; nil for anything else, which would be the secret itself.
    init?(_ text: String) {
        if text.isEmpty {
            self = .prompt
        } else if text == Secret.masked.exposed {
            self = .stored
        } else if text.hasPrefix("@"), text.utf8.count > 1 {
            self = .file(String(text.dropFirst()))
        } else {
            return nil
        }
    }
}

/// A fence device whose secrets are still to be fetched.
public struct FenceDeviceDraft: Hashable, Sendable {
    /// The device, without secrets.
    public var device: FenceDevice
    /// Where each secret comes from, by parameter.
    public var secrets: [String: SecretSource]

    /// The device with its secrets; `fetch` gets the parameter's name and where it comes from.
    public func resolved<Failure: Error>(
        _ fetch: (_ parameter: String, SecretSource) throws(Failure) -> Secret
    ) throws(Failure) -> FenceDevice {
        var result = device
        for (parameter, source) in secrets.sorted(by: { $0.key < $1.key }) {
            result.secrets[parameter] = try fetch(parameter, source)
        }
        return result
    }
}

/// The words of `stonith create NAME AGENT …`, as pcs has them.
public enum FenceDeviceWords {
    /// Reads `name=value …`; `pcmk_host_list` and `pcmk_host_map` say which nodes it powers off.
    ///
    /// Without them the device is asked for its nodes.
    public static func parse(name: String, agent: String, words: [String]) throws(WordProblems) -> FenceDeviceDraft {
        var gathering = Gathering()
        var draft = FenceDeviceDraft(device: FenceDevice(name: name, agent: agent, targets: [:]), secrets: [:])
        // "stonith:fence_ipmilan" is how Pacemaker shows it, so people type it.
        if agent.hasPrefix("stonith:") { draft.device.agent = String(agent.dropFirst("stonith:".count)) }
        var seen = Set<String>()
        for word in words {
            guard let setting = Setting(word) else {
                let remedy = ["op", "meta"].contains(word) ? "remove it and everything after it" : "use NAME=VALUE"
                gathering.add(word, "\"\(word)\" is not a parameter", remedy: remedy)
                continue
            }
            gathering.attempt { () throws(WordProblem) in
                if !seen.insert(setting.name).inserted {
                    throw WordProblem(setting.name, "parameter \"\(setting.name)\" is given twice")
                }
                try set(setting, of: &draft)
            }
        }
        let isStatic: Bool =
            words.contains("pcmk_host_check=static-list")
            || !seen.isDisjoint(with: hostWords) && draft.device.hostCheck == nil
        if draft.device.targets.isEmpty, isStatic, gathering.problems.isEmpty {
            let remedy = "set pcmk_host_list=\"NODE …\" or pcmk_host_map=\"NODE:PLUG;…\""
            gathering.add("pcmk_host_list", "\"\(name)\" fences no node", remedy: remedy)
        }
        try gathering.finish()
        return draft
    }

    /// Reads the words of `stonith update NAME …`: what is not named stays, and an empty value takes a parameter back.
    ///
    /// - Parameters:
    ///   - device: The device as it is, its secrets masked or not.
    ///   - words: `name=value …`.
    /// - Returns: The whole device; a secret that was not named is to be taken from what is stored.
    /// - Throws: What is wrong with the words, all at once.
    public static func update(_ device: FenceDevice, words: [String]) throws(WordProblems) -> FenceDeviceDraft {
        let named = Set(words.compactMap { Setting($0)?.name })
        let namesHosts = named.contains { hostWords.contains($0) }
        let kept = settings(device).filter { !named.contains($0.name) && !(namesHosts && hostWords.contains($0.name)) }
        let given = words.filter { word in
            guard let setting = Setting(word) else { return true }
            return !setting.value.isEmpty || Secret.isNamed(setting.name)
        }
        var draft = try parse(
            name: device.name,
            agent: device.agent,
            words: kept.map { "\($0.name)=\($0.value)" } + given
        )
        draft.device.disabled = device.disabled
        return draft
    }

    private static let hostWords: Set<String> = ["pcmk_host_list", "pcmk_host_map"]

    /// The names that `set(option:_:of:)` accepts.
    static let optionNames: [String] = [
        "pcmk_delay_base", "pcmk_delay_max", "pcmk_reboot_action", "pcmk_action_limit", "pcmk_monitor_timeout",
        "pcmk_host_check",
    ]

    /// Reads a setting that the cluster itself uses; whatever it does not know belongs to the agent.
    ///
    /// - Returns: Whether it was one.
    static func set(option name: String, _ value: String, of device: inout FenceDevice) throws(WordProblem) -> Bool {
        switch name {
        case "pcmk_delay_base", "pcmk_delay_max":
            if value.contains(":") {
                let remedy = "use a separate device for each node, or one delay for all"
                throw WordProblem(name, "per-node values of \(name) are not supported", remedy: remedy)
            }
            let time = try Values.time(name, value, .seconds)
            if name == "pcmk_delay_base" { device.delay = time } else { device.longestDelay = time }
        case "pcmk_reboot_action":
            guard let wanted = FencedNodes(rawValue: value) else {
                throw WordProblem(name, "\(name) cannot be \"\(value)\"", remedy: "use reboot or off")
            }
            device.fencedNodes = wanted
        case "pcmk_host_check":
            device.hostCheck = HostCheck(rawValue: value)
            guard device.hostCheck != nil || value == "static-list" else {
                let remedy = "use static-list, dynamic-list, status or none"
                throw WordProblem(name, "\(name) cannot be \"\(value)\"", remedy: remedy)
            }
        case "pcmk_monitor_timeout": device.monitorTimeout = try Values.time(name, value, .seconds)
        case "pcmk_action_limit":
            let isUnlimited = value == "\(FenceDevice.unlimitedActions)"
            device.actionLimit =
                isUnlimited
                ? FenceDevice.unlimitedActions : try Values.integer(name, value, ConfigurationLimits.actionLimit)
        default: return false
        }
        return true
    }

    /// The settings that the cluster itself uses, as `set(option:_:of:)` reads them back.
    static func options(_ device: FenceDevice) -> [Setting] {
        var settings: [Setting] = []
        if let delay = device.delay { settings.append(Setting(name: "pcmk_delay_base", value: "\(delay)")) }
        if let delay = device.longestDelay { settings.append(Setting(name: "pcmk_delay_max", value: "\(delay)")) }
        if let wanted = device.fencedNodes {
            settings.append(Setting(name: "pcmk_reboot_action", value: wanted.rawValue))
        }
        if let limit = device.actionLimit { settings.append(Setting(name: "pcmk_action_limit", value: "\(limit)")) }
        if let time: Milliseconds = device.monitorTimeout {
            settings.append(Setting(name: "pcmk_monitor_timeout", value: "\(time)"))
        }
        if let check = device.hostCheck { settings.append(Setting(name: "pcmk_host_check", value: check.rawValue)) }
        return settings
    }

    private static func set(_ setting: Setting, of draft: inout FenceDeviceDraft) throws(WordProblem) {
        let (name, value) = (setting.name, setting.value)
        if try set(option: name, value, of: &draft.device) { return }
        switch name {
        case "pcmk_host_list":
            for node in FenceDevice.nodes(hostList: value) {
                draft.device.targets[node] = draft.device.targets[node] ?? ""
            }
        case "pcmk_host_map":
            for (node, word) in FenceDevice.targets(hostMap: value) {
                guard let word else {
                    let remedy = "use pcmk_host_map=\"node1:1;node2:2\""
                    throw WordProblem(name, "\"\(node)\" is not of the form NODE:PLUG", remedy: remedy)
                }
                draft.device.targets[node] = word
            }
        case _ where name.hasPrefix("pcmk_"):
            let remedy =
                "supported: pcmk_host_list, pcmk_host_map, pcmk_host_check, pcmk_delay_base, pcmk_delay_max, "
                + "pcmk_action_limit, pcmk_monitor_timeout and pcmk_reboot_action; "
                + "other timeouts come from the property stonith-timeout"
            throw WordProblem(name, "\"\(name)\" is not supported", remedy: remedy)
        case _ where Secret.isNamed(name):
            guard let source = SecretSource(value) else {
                let remedy =
                    "write it to a file with mode 0600 and use \(name)=@FILE, or use \(name)= to be prompted for it"
                throw WordProblem(name, "\(name) is a secret and cannot be passed on the command line", remedy: remedy)
            }
            draft.secrets[name] = source
        default: draft.device.parameters[name] = value
        }
    }

    /// The parameters as `parse` reads them back, secrets masked.
    public static func settings(_ device: FenceDevice) -> [Setting] {
        let device = device.secretsApart
        let secrets = device.secrets.keys.sorted().map { Setting(name: $0, value: Secret.masked.exposed) }
        let mapped = device.targets.filter { !$0.value.isEmpty }.sorted { $0.key < $1.key }
        let listed = device.targets.filter(\.value.isEmpty).keys.sorted()
        var targets: [Setting] = []
        if !listed.isEmpty { targets.append(Setting(name: "pcmk_host_list", value: listed.joined(separator: " "))) }
        if !mapped.isEmpty {
            let map = mapped.map { "\($0.key):\($0.value)" }.joined(separator: ";")
            targets.append(Setting(name: "pcmk_host_map", value: map))
        }
        return ResourceWords.sorted(device.parameters) + secrets + options(device) + targets
    }
}
