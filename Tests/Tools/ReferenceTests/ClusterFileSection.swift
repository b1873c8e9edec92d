import Testing

/// One kind of mapping in a cluster file.
struct ClusterFileSection: Sendable, CustomTestStringConvertible {
    /// A key that is unlike any real one, so that the reader lists all that it knows.
    static let unknownKey = "zzzzzzzzzzzzzzzzzzzzzzzzzzzzzzzz"

    /// What the examples refer to.
    private static let context = [
        "cluster: openstack",
        "nodes: [{name: controller1, addresses: [192.168.0.10]}, {name: controller2, addresses: [192.168.0.11]}]",
        "resources: [{name: Storage, agent: Dummy}, {name: Database, agent: Dummy}, {name: API, agent: Dummy},"
            + " {name: Redis, agent: redis}, {name: VirtualIP, agent: IPaddr2, parameters: {ip: 192.168.0.30}}]",
        "clones: [{resource: Redis, promoted-max: 1}]",
        "stonith: [{name: pdu-a, agent: fence_apc, nodes: [controller1]},"
            + " {name: pdu-b, agent: fence_apc, nodes: [controller1]}]",
    ]

    var title: String
    var depth = 2
    var text: String
    var example: String
    var keys: KeyValuePairs<String, String>
    /// Files without their first line in which `?` marks a mapping of this kind, one for each of its forms.
    var forms: [String] = []
    /// The reader's own list of keys, where its errors do not show it.
    var acceptedKeys: [String]?

    var testDescription: String { title }

    var probes: [String] { forms.map { $0.replacing("?", with: "\(Self.unknownKey): 1") } }

    /// A whole file with the example's top-level keys in place of those of the context.
    func completed(_ example: String) -> String {
        let own = example.split(separator: "\n").map { $0.prefix { $0 != ":" } }
        let added = Self.context.filter { line in
            let key = line.prefix { $0 != ":" }
            return !own.contains(key) && !(key == "clones" && own.contains("resources"))
        }
        return (added + [example]).joined(separator: "\n")
    }
}
