import ClusterModel
import LoadBalancerModel
import Primitives

/// Removes secrets and the parameters of resources, fence devices and alerts from free text.
///
/// Failure reasons are written by resource agents and BMCs, which often quote their parameters.
struct ParameterMask: Sendable {
    /// Shorter values, such as `1` or `on`, occur in ordinary sentences and are masked only if they are secrets.
    static let shortestValue: Int = 3
    /// The most values of earlier configurations that are kept.
    private static let mostRemembered: Int = 16_384
    /// Values that the cluster's own sentences use too, and that reveal nothing.
    private static let commonValues: Set<String> = [
        "true", "false", "yes", "off", "none", "auto", "start", "stop", "monitor", "status", "reboot", "haven", "node",
        "cluster", "resource", "running", "failed",
    ]

    private let redactor: Redactor
    private let values: Values

    /// Also masks what `earlier` did, because a reason can outlive the parameter that it quotes.
    init(_ configuration: ClusterConfiguration, after earlier: ParameterMask? = nil) {
        var values: Values = earlier?.values ?? Values()
        if values.secrets.count + values.plain.count > Self.mostRemembered { values = Values() }
        if values.names.count > Self.mostRemembered { values.names = [] }
        values.secrets.formUnion(configuration.secretValues)
        values.names.formUnion(Self.publicNames(in: configuration))
        for resource in configuration.resources { values.add(resource.kind) }
        for device in configuration.fenceDevices {
            values.add(device.parameters)
            values.plain.formUnion(device.targets.values)
        }
        for alert in configuration.alerts ?? [] {
            for value in alert.recipients.compactMap(\.value) { values.add(value: value) }
            for settings in [alert.settings] + alert.recipients.map(\.settings) {
                values.add(settings.options)
            }
        }
        let plain: Set<String> = values.plain.subtracting(Self.commonValues).filter {
            $0.utf8.count >= Self.shortestValue
        }
        redactor = Redactor(secrets: Array(values.secrets), withheld: plain, sparing: values.names)
        self.values = values
    }

    /// The text with `****` in place of each value.
    func callAsFunction(_ text: String) -> String { redactor.redact(text) }

    /// What the documents show anyway, even if it contains a parameter's value, as `ip-10.0.0.30` does.
    private static func publicNames(in configuration: ClusterConfiguration) -> [String] {
        let nodes: [String] = configuration.nodes.flatMap { [$0.name] + $0.addresses.map(\.description) }
        let resources: [String] = configuration.resources.map(\.name) + configuration.fenceDevices.map(\.name)
        let sets: [String] = (configuration.groups ?? []).map(\.name) + (configuration.clones ?? []).map(\.name)
        let listeners: [String] = configuration.listeners.flatMap { [$0.name] + $0.servers.map(\.name) }
        return [configuration.name] + nodes + resources + sets + listeners
    }
}

/// The values that a configuration gives to agents and processes.
private struct Values {
    var secrets: Set<String> = []
    var plain: Set<String> = []
    var names: Set<String> = []

    /// What separates the items of a value such as `--user=app --port 80`, `a,b` or `user:password@host`.
    private static let separators: Set<Character> = [" ", "\t", "\n", ",", ";", "=", ":", "@", "/", "\"", "'"]
    /// Shorter items of a value are mostly ordinary words, such as those of a shell script.
    private static let shortestItem: Int = 6

    mutating func add(_ kind: ResourceKind) {
        switch kind {
        case .ocf(let agent): add(agent.parameters)
        case .virtualIP(let address):
            plain.formUnion(
                [address.address.description, address.interface, address.options?.label ?? address.options?.wholeLabel]
                    .compactMap(\.self)
            )
        case .process(let process):
            add(process.environment)
            for value in process.command + [process.directory, process.user].compactMap(\.self) { add(value: value) }
        // The unit is part of the agent's name.
        case .systemd: break
        }
    }

    mutating func add(_ parameters: [String: String]) {
        for value in parameters.values { add(value: value) }
    }

    /// Agents also quote single items of a list, a command line, a path or a URL.
    mutating func add(value: String) {
        plain.insert(value)
        let items: [Substring] = value.split(whereSeparator: Self.separators.contains)
        plain.formUnion(items.filter { $0.utf8.count >= Self.shortestItem }.map(String.init))
    }
}
