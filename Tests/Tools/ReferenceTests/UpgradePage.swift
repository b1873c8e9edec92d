import ClusterModel
import ConfigurationSchema
import LoadBalancerModel

/// The page that lists the options which a cluster refuses until all nodes are upgraded.
enum UpgradePage {
    /// The first release has this protocol level.
    private static let oldest: UInt8 = 2

    static func text() -> String {
        let tables: [(String, [OptionDescription])] = [
            ("[Cluster properties](cluster-properties.md)", ClusterProperties.options.descriptions),
            ("[Meta attributes](meta-attributes.md)", Resource.metaAttributes.descriptions),
            ("[Clones](meta-attributes.md#clones)", ResourceClone.options.descriptions),
            ("[Operations](operation-options.md)", OperationSettings.options.descriptions),
            ("[Node checks](node-check-options.md#node-checks)", NodeCheck.options.descriptions),
            ("[Notify scripts](node-check-options.md#notify-scripts)", NotifyScript.options.descriptions),
            ("[Alerts](alert-options.md)", AlertMeta.options.descriptions),
            ("[Listeners](listener-options.md)", Listener.options.descriptions),
            ("[Servers](server-options.md)", Server.options.descriptions),
        ]
        var page = Markdown("Options that need an upgrade", source: "the option tables")
        page.prose(
            """
            A cluster refuses these options until it has reached their
            [protocol level](../guide/upgrades.md#protocol-levels). In `IPaddr2`, leaving out `cidr_netmask` and every
            [parameter](cluster-file.md) from `iflabel` to `arp_bg` need protocol level 3. `{node}` in a TLS
            path needs protocol level 4.
            """
        )
        let levels = Set(tables.flatMap(\.1).flatMap { [$0.level] + $0.laterSyntax.map(\.level) })
        for level in levels.filter({ $0 > oldest }).sorted() {
            page.heading("Protocol level \(level)")
            let rows = tables.map { [$0, $1.compactMap { entry($0, at: level) }.joined(separator: ", ")] }
            page.table(["of", "options"], rows.filter { !$0[1].isEmpty })
        }
        return page.text
    }

    private static func entry(_ option: OptionDescription, at level: UInt8) -> String? {
        if option.level == level { return "`\(option.name)`" }
        return option.laterSyntax.first { $0.level == level }.map { "`\(option.name)` (\($0.text))" }
    }
}
