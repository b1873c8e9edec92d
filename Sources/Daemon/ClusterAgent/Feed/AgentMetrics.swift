import AdminAPI
import BuildVersion
import NodeCore
import Primitives
import ProxyControl
import Statistics

/// The metrics of this node's own agent, certificates and alert deliveries.
struct AgentMetrics {
    let cluster: String
    let agent: AgentView
    let load: AgentLoad
    /// When the agent started, in milliseconds since 1970.
    let startedAt: Int64
    let certificates: [CertificateExpiry]
    let recipients: [AlertRecipientView]

    func write(to writer: inout MetricsWriter) {
        writer.family("haven_build_info", .gauge, help: "The agent's version.")
        writer.sample(true, ["version": BuildVersion.version(), "commit": BuildVersion.commit()])
        writer.family("haven_agent_info", .gauge, help: "The names of this node and its cluster.")
        writer.sample(true, ["cluster_name": cluster, "node": agent.node])
        writer.family("haven_agent_start_time_seconds", .gauge, help: "When the agent started.")
        writer.sample(milliseconds: startedAt)
        writer.gauge("haven_agent_realtime", agent.isRealtime, help: "Whether the agent has real-time priority.")
        writer.counter("haven_agent_stalls_total", agent.stallCount, help: "Times that the agent did not run when due.")
        writer.family("haven_agent_longest_stall_seconds", .gauge, help: "The longest stall since the agent started.")
        writer.sample(milliseconds: agent.longestStall.count)
        writer.counter("haven_peers_suspected_total", agent.peersSuspected, help: "Times that a peer became suspect.")
        writer.counter("haven_peers_lost_total", agent.peersLost, help: "Times that a peer was declared lost.")
        writer.counter("haven_leader_changes_total", agent.leaderChanges, help: "Elections that this node has seen.")
        writer.counter("haven_leases_lost_total", agent.leasesEnded, help: "Times that this node's lease ended.")
        writeLoad(to: &writer)
        writeCertificates(to: &writer)
        writeAlerts(to: &writer)
    }

    private func writeLoad(to writer: inout MetricsWriter) {
        writer.counter(
            "haven_agent_dropped_events_total",
            load.droppedEvents,
            help: "Advisory events dropped under overload."
        )
        writer.counter("haven_disk_syncs_total", load.disk.writes, help: "Completed writes to the replicated log.")
        writer.family("haven_disk_sync_seconds_total", .counter, help: "The time that those writes took.")
        writer.sample(milliseconds: load.disk.total.milliseconds)
        writer.family("haven_disk_last_sync_seconds", .gauge, help: "The time that the last write took.")
        writer.sample(milliseconds: load.disk.last.milliseconds)
        writer.gauge("haven_disk_stalled", load.isDiskStalled, help: "Whether a write is overdue or was refused.")
    }

    private func writeCertificates(to writer: inout MetricsWriter) {
        writer.family("haven_certificate_expiry_timestamp_seconds", .gauge, help: "When a certificate expires.")
        // A file can hold several certificates with one common name, and a series must be unique.
        var written: Set<[String]> = []
        for certificate in certificates.sorted(by: { $0.notAfter < $1.notAfter })
        where written.insert([certificate.path, certificate.commonName]).inserted {
            writer.sample(certificate.notAfter, ["path": certificate.path, "common_name": certificate.commonName])
        }
    }

    private func writeAlerts(to writer: inout MetricsWriter) {
        let alerts: [(labels: MetricLabels, subject: [AlertRecipientView])] =
            Dictionary(grouping: recipients, by: \.alert).sorted { $0.key < $1.key }.map {
                (["alert": $0.key], $0.value)
            }
        let counters: [(name: String, help: String, count: KeyPath<AlertRecipientView, UInt64>)] = [
            ("haven_alert_deliveries_total", "Notifications that a recipient accepted.", \.delivered),
            ("haven_alert_failed_attempts_total", "Delivery attempts that failed.", \.failedAttempts),
            ("haven_alert_dropped_total", "Notifications that were never delivered.", \.dropped),
        ]
        for (name, help, count) in counters {
            writer.family(name, .counter, help: help)
            for (labels, views) in alerts { writer.sample(views.reduce(UInt64(0)) { $0 + $1[keyPath: count] }, labels) }
        }
        writer.family("haven_alert_pending", .gauge, help: "Notifications that this node has yet to send.")
        for (labels, views) in alerts { writer.sample(views.reduce(0) { $0 + $1.pending }, labels) }
        writer.flags("haven_alert_failing", of: alerts, help: "Whether deliveries to a recipient are failing.") {
            $0.contains { $0.error != nil }
        }
    }
}
