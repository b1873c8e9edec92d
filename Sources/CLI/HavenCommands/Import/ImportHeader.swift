import ClusterModel
import ClusterSetup
import ImportReport
import KeepalivedConfig
import Primitives

/// The comment at the top of an imported cluster file: the commands that put it to use.
enum ImportHeader {
    static func text(for result: CombinedImport, file: String) -> String {
        let inputs: ImportInputs = result.inputs
        let services: [String] =
            (inputs.keepalived.isEmpty ? [] : ["keepalived"]) + (inputs.haproxy.isEmpty ? [] : ["haproxy"])
        let hasPacemaker: Bool = inputs.cib != nil || inputs.corosync != nil
        let setup: String = "  \(ContainerImage.setupCommand) \(setupArguments(result))"
        var lines: [String] = [
            services.isEmpty
                ? "Created by haven import. To migrate from Pacemaker (see docs/guide/import.md):"
                : "Created by haven import. To switch over (see docs/guide/migrate-from-haproxy.md):",
            result.merges ? "\(setup)    # unless the cluster exists" : setup,
        ]
        if hasPacemaker { lines.append("  pcs cluster stop --all && pcs cluster disable --all") }
        if !services.isEmpty {
            lines.append("  systemctl disable --now \(services.joined(separator: " "))    # on every node")
        }
        lines.append("  haven apply -f \(file)")
        if result.merges { lines.append("With merge: true, apply keeps everything that this file does not mention.") }
        return lines.map { "# \(ImportFinding.printable($0))\n" }.joined()
    }

    private static func setupArguments(_ result: CombinedImport) -> String {
        let configuration: ClusterConfiguration = result.configuration
        let name: String = configuration.name.isEmpty ? "NAME" : configuration.name
        var nodes: [String] = configuration.nodes.map { node in
            let addresses: String = node.addresses.map(\.description).joined(separator: ",")
            return result.hasAddresses ? "\(node.name)=\(addresses)" : node.name
        }
        if nodes.isEmpty, result.peers.contains(where: { $0.name != nil || $0.address != nil }) {
            nodes = result.peers.map { "\($0.name ?? "NODE")=\($0.address?.description ?? "ADDRESS")" }
            if nodes.count == 1 { nodes.append("…") }
        }
        // The line is meant to be pasted into a shell.
        let isSafe: Bool = ([name] + configuration.nodes.map(\.name)).allSatisfy { NameRule.violation($0) == nil }
        return isSafe && !nodes.isEmpty ? ([name] + nodes).joined(separator: " ") : "NAME NODE=ADDRESS …"
    }
}
