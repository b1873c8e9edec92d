import ClusterModel
import ConfigurationSchema
import Primitives

extension ConfigurationDifference {
    static func alerts(_ old: ClusterConfiguration, _ new: ClusterConfiguration) -> [ConfigurationDifference] {
        compare((old.alerts ?? []).flatMap(facts), (new.alerts ?? []).flatMap(facts))
    }

    private static func facts(_ alert: Alert) -> [Facts] {
        [Facts(label: alert.secretOwner(), kind: alert.path ?? "webhook", settings: settings(alert.settings))]
            + alert.recipients.map { recipient in
                let value: [Setting] = recipient.value.map { [Setting(name: "value", value: $0)] } ?? []
                return Facts(label: alert.secretOwner(recipient), settings: value + settings(recipient.settings))
            }
    }

    private static func settings(_ settings: AlertSettings) -> [Setting] {
        (settings.description.map { [Setting(name: "description", value: $0)] } ?? [])
            + AlertWords.options(settings).map { Setting(name: "option \($0.name)", value: $0.value) }
            + AlertMeta.options.settings(of: settings.meta)
    }
}
