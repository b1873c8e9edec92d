import ClusterModel
import Primitives
import ReplicatedState
import XML

/// What Pacemaker and keepalived manage on this node.
struct ManagerClaims: Hashable, Sendable {
    /// A managed resource of the CIB.
    struct Primitive: Hashable, Sendable {
        let id: String
        let isOCF: Bool
        let type: String
        let parameters: [String: String]
    }

    static let cibLimits: XMLLimits = XMLLimits(longest: 32 << 20, deepest: 64, mostElements: 500_000, isStrict: false)

    var pacemaker: [Primitive] = []
    var keepalived: Set<IPAddress> = []

    /// The resources that are also another manager's, with its name.
    func managers(of resources: [Resource]) -> [ResourceName: String] {
        var result: [ResourceName: String] = [:]
        for resource in resources {
            if pacemaker.contains(where: { Self.isSame($0, resource) }) {
                result[resource.name] = "Pacemaker"
            } else if let address: IPAddress = resource.heldAddress, keepalived.contains(address) {
                result[resource.name] = "keepalived"
            }
        }
        return result
    }

    /// The managed resources of a CIB; nil if it cannot be read.
    static func primitives(inCIB bytes: [UInt8]) -> [Primitive]? {
        guard let root: XMLElement = try? XMLElement(parsing: bytes, limits: cibLimits) else { return nil }
        let configuration: XMLElement = root.child("configuration") ?? root
        let properties: [String: String] = values("cluster_property_set", of: configuration.child("crm_config"))
        guard !isTrue(properties["maintenance-mode"]), let all: XMLElement = configuration.child("resources") else {
            return []
        }
        func managed(in parent: XMLElement, _ inherited: [String: String]) -> [Primitive] {
            parent.children.flatMap { element -> [Primitive] in
                let meta: [String: String] = inherited.merging(values("meta_attributes", of: element)) { $1 }
                guard element.name == "primitive" else { return managed(in: element, meta) }
                guard isTrue(meta["is-managed"] ?? "true"), !isTrue(meta["maintenance"]) else { return [] }
                let template: XMLElement =
                    all.children("template").first { $0.attributes["id"] == element.attributes["template"] } ?? element
                let own: [String: String] = values("instance_attributes", of: element)
                let primitive: Primitive = Primitive(
                    id: element.attributes["id"] ?? "",
                    isOCF: template.attributes["class"] == "ocf",
                    type: template.attributes["type"] ?? "",
                    parameters: values("instance_attributes", of: template).merging(own) { $1 }
                )
                return [primitive]
            }
        }
        return managed(in: all, values("meta_attributes", of: configuration.child("rsc_defaults")))
    }

    /// Names may differ between the two managers, and equal names may be different things.
    private static func isSame(_ primitive: Primitive, _ resource: Resource) -> Bool {
        if let address: IPAddress = resource.heldAddress {
            return primitive.type.hasPrefix("IP")
                && ["ip", "ipv6addr"].contains { primitive.parameters[$0].flatMap { IPAddress($0) } == address }
        }
        switch resource.kind {
        case .systemd(let unit):
            return !primitive.isOCF && [primitive.type, primitive.type + ".service"].contains(unit.name)
        case .ocf(let agent):
            return primitive.isOCF && primitive.type == agent.type
                && (primitive.id == resource.name
                    || !agent.parameters.isEmpty && primitive.parameters == agent.parameters)
        case .process, .virtualIP: return primitive.id == resource.name
        }
    }

    private static func values(_ set: String, of element: XMLElement?) -> [String: String] {
        let pairs: [XMLElement] = element?.children(set).flatMap { $0.children("nvpair") } ?? []
        return Dictionary(pairs.map { ($0.attributes["name"] ?? "", $0.attributes["value"] ?? "") }) { first, _ in first
        }
    }

    private static func isTrue(_ text: String?) -> Bool {
        ["true", "yes", "on", "y", "1"].contains(text?.lowercased())
    }
}
