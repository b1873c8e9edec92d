public import ClusterModel
import Primitives

extension Resource {
    /// The device, image or directory that an OCF agent's parameter `device` names, also by its label or UUID.
    public var device: String? {
        guard case .ocf(let agent) = kind, let value: String = agent.parameters["device"] else { return nil }
        let forms: [(prefix: String, directory: String)] = [
            ("LABEL=", "label"), ("-L", "label"), ("--label", "label"), ("UUID=", "uuid"), ("-U", "uuid"),
            ("--uuid", "uuid"), ("PARTUUID=", "partuuid"), ("PARTLABEL=", "partlabel"),
        ]
        guard let form = forms.first(where: { value.hasPrefix($0.prefix) }) else {
            return value.hasPrefix("/") && !value.hasPrefix("//") ? AbsolutePath.normalized(value) : nil
        }
        return "/dev/disk/by-\(form.directory)/" + value.dropFirst(form.prefix.count).filter { !" =\"".contains($0) }
    }

    /// The user of a `process`; an agent or a unit may correct an owner at the start, or open a file as root.
    var processUser: String? { if case .process(let process) = kind { process.user } else { nil } }

    /// What its definition names and does not create; `defaults` are those of its agent's parameters.
    public func references(defaults: [String: String] = [:]) -> ConfigurationReferences {
        var lines: [String] = []
        switch kind {
        case .virtualIP, .systemd: break
        case .process(let process):
            lines = process.command + [process.directory ?? ""] + process.environment.values.sorted()
        case .ocf(let agent):
            var parameters: [String: String] = defaults.merging(agent.parameters) { $1 }
            if agent.type == "Filesystem" {
                (parameters["device"], parameters["directory"]) = (nil, nil)
                parameters["helper"] = parameters["fstype"].map { "/sbin/mount.\($0)" }
            }
            if agent.type == "symlink" { parameters["link"] = parameters["link"].map(AbsolutePath.parent) }
            lines = parameters.map { "\($0.key)=\($0.value)" }.sorted() + [device ?? ""]
        }
        return ConfigurationReferences(in: Array(lines.joined(separator: "\n").utf8))
    }
}
