import AdminAPI
import Primitives

/// Reads and changes the Pacemaker cluster through the tools of this node.
enum PacemakerControl {
    static func status() throws -> PacemakerStatus {
        // Pacemaker before 2.0.3 has only the second spelling.
        try PacemakerStatus(
            xml: (try? SystemProgram.run("crm_mon", ["--output-as=xml", "--inactive"]))
                ?? SystemProgram.run("crm_mon", ["--as-xml", "--inactive"])
        )
    }

    /// What keeps the controller busy; empty if it is idle.
    static func activity(_ status: PacemakerStatus) throws -> [String] {
        guard let controller: NodeName = status.controller else { return ["Pacemaker has not elected a controller"] }
        let isIdle: Bool = try SystemProgram.run("crmadmin", ["--status=\(controller)"]).contains("S_IDLE")
        return isIdle ? [] : ["Pacemaker has actions under way"]
    }

    static func waitUntilIdle() throws { try Polling.wait(TakeoverLimits.settling) { try activity(try status()) } }

    static func setMaintenance(_ isOn: Bool) throws {
        let change: String = isOn ? "--update=true" : "--delete"
        try SystemProgram.run("crm_attribute", ["--type=crm_config", "--name=maintenance-mode", change])
        try waitUntilIdle()
    }

    /// Writes what the resource agents have recorded under Haven, such as promotion scores.
    static func store(_ facts: ClusterFacts) throws {
        func store(_ values: [String: String], _ scope: [String]) throws {
            for (name, value) in values {
                try SystemProgram.run("crm_attribute", scope + ["--name=\(name)", "--update=\(value)"])
            }
        }
        try store(facts.options, ["--type=crm_config"])
        for node in facts.nodes {
            try store(node.lasting, ["--node=\(node.name)", "--lifetime=forever"])
            try store(node.transient, ["--node=\(node.name)", "--lifetime=reboot"])
        }
    }

    /// The actions that the end of maintenance mode would cause.
    static func forecast() throws -> [String] {
        let cib: String = PacemakerForecast.withoutMaintenance(try SystemProgram.run("cibadmin", ["--query"]))
        return PacemakerForecast.actions(
            in: try SystemProgram.run("crm_simulate", ["--run", "--xml-pipe"], input: cib)
        )
    }
}
