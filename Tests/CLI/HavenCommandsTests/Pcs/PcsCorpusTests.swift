import ClusterModel
import FoundationEssentials
import Primitives
import TestSupport
import Testing

/// Scripts for pcs, compared with what pcs made of them; see Tests/Corpus/README.md.
@Suite
struct PcsCorpusTests {
    @Test(arguments: ["ledger", "mail"])
    func `A script refuses and configures what it does with pcs`(name: String) throws {
        let cluster = CommandLineHarness.forPcs()
        var (found, errors) = (Set<String>(), "")
        for line in try lines(of: "\(name).txt") {
            let result = cluster.run(line)
            guard result.code != 0 else { continue }
            found.insert("refused \(line)")
            errors += "\(line): \(result.errors)\n"
        }
        let configuration = cluster.configuration
        found.formUnion(resources(configuration) + constraints(configuration) + settings(configuration))
        let expected = Set(try lines(of: "\(name).expected"))
        #expect(expected.subtracting(found).sorted() == [])
        #expect(found.subtracting(expected).sorted() == [], "\(errors)")
    }

    private func lines(of file: String) throws -> [String] {
        let text = try String(contentsOfFile: "\(Checkout.root)/Tests/Corpus/pcs/\(file)", encoding: .utf8)
        return text.split(separator: "\n").map { String($0) }
    }

    private func resources(_ configuration: ClusterConfiguration) -> [String] {
        var facts: [String] = []
        for resource in configuration.resources {
            let name = resource.name
            facts.append("resource \(name) \(resource.kind.agentName)")
            facts.append("monitor \(name) \(resource.operations.monitorInterval.count / 1000)s")
            if case .ocf(let agent) = resource.kind {
                for (key, value) in agent.parameters { facts.append("parameter \(name) \(key)=\(value)") }
            }
            if !resource.enabled { facts.append("meta \(name) target-role=Stopped") }
            if !resource.managed { facts.append("meta \(name) is-managed=false") }
            if let score = resource.stickiness { facts.append("meta \(name) resource-stickiness=\(score)") }
            if let count = resource.migrationThreshold { facts.append("meta \(name) migration-threshold=\(count)") }
        }
        for group in configuration.groups ?? [] {
            facts.append("group \(group.name) \(group.resources.joined(separator: " "))")
        }
        for clone in configuration.clones ?? [] {
            facts.append("clone \(clone.name) \(clone.resource)")
            if let count = clone.maximum { facts.append("meta \(clone.name) clone-max=\(count)") }
            if clone.notify == true { facts.append("meta \(clone.name) notify=true") }
            if clone.promoted != nil { facts.append("meta \(clone.name) promotable=true") }
        }
        return facts
    }

    private func constraints(_ configuration: ClusterConfiguration) -> [String] {
        func members(_ sets: [ResourceSet]) -> String { sets.flatMap(\.resources).joined(separator: " ") }
        var facts: [String] = configuration.locations.map { "location \($0.resource) \($0.node) \($0.score)" }
        for rule in configuration.locationRules ?? [] { facts.append("rule \(rule.resource) \(rule.score)") }
        for pair in configuration.colocations {
            let role = pair.withRole?.rawValue ?? "Started"
            facts.append("colocation \(pair.resource) with \(role) \(pair.with) \(pair.score)")
        }
        for order in configuration.orders ?? [] {
            let steps = order.steps.joined(separator: " then ")
            facts.append("order \(steps) \(order.kind.rawValue) symmetrical=\(order.symmetrical)")
        }
        for set in configuration.orderSets ?? [] { facts.append("order-set \(members(set.sets))") }
        for set in configuration.colocationSets ?? [] { facts.append("colocation-set \(members(set.sets))") }
        return facts
    }

    private func settings(_ configuration: ClusterConfiguration) -> [String] {
        var facts = ["property maintenance-mode=\(configuration.properties.maintenanceMode)"]
        for device in configuration.fenceDevices { facts.append("device \(device.name) \(device.agent)") }
        for level in configuration.fencingLevels ?? [] {
            facts.append("level \(level.number) \(level.node) \(level.devices.joined(separator: ","))")
        }
        for node in configuration.nodes {
            if node.standby { facts.append("node \(node.name) standby=on") }
            for (key, value) in node.attributes ?? [:] { facts.append("node \(node.name) \(key)=\(value)") }
        }
        return facts
    }
}
