import AdminAPI
import Primitives

/// The output of `cibadmin --query`: a CIB with the cluster options, the nodes and their attributes, but no resources.
///
/// `crm_mon_no_validation` of ocf-shellfuncs asks for it before every `crm_mon`.
struct NodeCIB {
    let facts: ClusterFacts

    var text: String {
        let root: [(String, String)] = [
            ("crm_feature_set", "3.16.2"), ("validate-with", "pacemaker-3.9"), ("admin_epoch", "0"), ("epoch", "0"),
            ("num_updates", "0"), ("have-quorum", facts.isQuorate ? "1" : "0"),
        ]
        let options: [String] = Self.set("cluster_property_set", "cib-bootstrap-options", facts.options)
        let configuration: [String] =
            Self.element("crm_config", [], options) + Self.element("nodes", [], facts.nodes.flatMap(Self.node))
            + ["<resources/>", "<constraints/>"]
        let sections: [String] =
            Self.element("configuration", [], configuration)
            + Self.element("status", [], facts.nodes.flatMap(Self.state))
        return Self.element("cib", root, sections).joined(separator: "\n")
    }

    private static func node(_ node: ClusterFacts.Node) -> [String] {
        let id: String = "\(node.id.rawValue)"
        let values: [String: String] = node.configured.merging(node.lasting) { $1 }
        return element("node", [("id", id), ("uname", node.name)], set("instance_attributes", "nodes-\(id)", values))
    }

    private static func state(_ node: ClusterFacts.Node) -> [String] {
        let id: String = "\(node.id.rawValue)"
        let attributes: [(String, String)] = [
            ("id", id), ("uname", node.name), ("in_ccm", "\(node.isHeard)"),
            ("crmd", node.isHeard ? "online" : "offline"), ("join", node.isHeard ? "member" : "down"),
        ]
        let values: [String] = set("instance_attributes", "status-\(id)", node.transient)
        return element("node_state", attributes, element("transient_attributes", [("id", id)], values))
    }

    private static func set(_ name: String, _ id: String, _ values: [String: String]) -> [String] {
        let pairs: [String] = values.sorted { $0.key < $1.key }.map {
            MonitorXML.element("nvpair", [("id", "\(id)-\($0.key)"), ("name", $0.key), ("value", $0.value)])
        }
        return element(name, [("id", id)], pairs)
    }

    private static func element(_ name: String, _ attributes: [(String, String)], _ content: [String]) -> [String] {
        if content.isEmpty { return [MonitorXML.element(name, attributes)] }
        return [MonitorXML.element(name, attributes, isOpen: true)] + content.map { "  \($0)" } + ["</\(name)>"]
    }
}
