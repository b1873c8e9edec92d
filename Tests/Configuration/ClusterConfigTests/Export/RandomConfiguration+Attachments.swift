import ClusterModel
import ConfigurationSchema

extension ResourceAttachment {
    static var subject: OptionSubject<Self> {
        OptionSubject(
            table: options,
            create: { try Self(name: "a", resources: []).applying(RandomConfiguration.words($0)) },
            recreate: { try Self(name: "a", resources: []).applying(RandomConfiguration.words($0.settings)) },
            unset: { $1.name == "resources" ? nil : try $0.applying(["\($1.name)="]) },
            insert: { $1[keyPath: list] = [$0] },
            released: [:],
            otherFields: ["name"]
        )
    }
}

extension RandomConfiguration {
    mutating func addAttachments() {
        let names = configuration.resources.map(\.name) + (configuration.groups ?? []).map(\.name)
        guard !names.isEmpty else { return }
        let command = CommandWords.join(["/bin/check", odd()])
        let kinds = [
            ["command=\(command)", "user=no", "fail-on=either"], ["tcp=\(pick(["[::1]:80", "10.0.0.1:81"]))"],
            ["http=https://a.test/#b", "verify=false"], ["ping=\(pick(["::1", "10.0.0.1"]))"],
        ]
        for (index, kind) in subset(kinds).enumerated() {
            let words =
                kind
                + subset([
                    "interval=\(index + 1)", "timeout=\(index + 2)", "rise=1", "fall=9", "weight=-7", "reverse=yes",
                ])
            attempt { .nodeCheck(.store(try NodeCheck(name: "\(index)", resources: [$0.pick(names)]).applying(words))) }
        }
        let commands = ["command", "master", "backup", "fault", "stop"].map { "\($0)=\(command)" }
        let words = subset(commands + ["type=group", "timeout=\(pick([5, 6]))", "user=on"])
        attempt {
            .notifyScript(
                .store(try NotifyScript(name: $0.pick(["no", "1"]), resources: [$0.pick(names)]).applying(words))
            )
        }
    }
}
