import AdminAPI
import ClusterModel
import FenceProtocol
import FenceRunner
import LinuxIO
import NodeCore
import Primitives
import Recovery
import ReplicatedState
import Supervision
import Synchronization

/// Answers queries about fence devices and fence agents.
struct FenceQueries {
    let status: StatusBuilder
    let runner: FenceRunner
    let inbox: Mailbox<AgentNews>

    private var state: ClusterState { status.core.state }

    func answer(_ query: FencingQuestion, reply: @escaping AdminReply) {
        switch query {
        case .history(let node):
            if let node, state.configuration.node(named: node) == nil,
                !(state.pastFences ?? []).contains(where: { $0.name == node })
            {
                let names: String = state.configuration.nodes.map(\.name).joined(separator: ", ")
                return reply(.failed(AdminFailure(.refused, "there is no node \"\(node)\"; nodes: \(names)")))
            }
            reply(.fencing(.history(status.fencingHistory(of: node))))
        case .agents: runner.list { reply(.fencing(.agents($0))) }
        case .agent(let name):
            runner.describe(agent: name) { result in
                switch result {
                case .success(let metadata):
                    let view: AgentDescription = AgentDescription(metadata, of: name, supplied: FenceRequest.supplied)
                    reply(.fencing(.agent(view)))
                case .failure(let failure): reply(.failed(AdminFailure(.refused, "\(failure)")))
                }
            }
        case .validate(let device): validate((try? state.configuration.unmasking(device)) ?? device, reply)
        case .check(let names): check(names, reply)
        case .setPower: reply(.failed(AdminFailure(.refused, "this is not a query")))
        }
    }

    private func validate(_ device: FenceDevice, _ reply: @escaping AdminReply) {
        let level: UInt8 = state.protocolLevel
        if let agent = NativeAgent(rawValue: device.agent) {
            let verdict: NativeAgent.Verdict = agent.verdict(on: device)
            return reply(Self.response(verdict.objections, warnings: verdict.warnings, level: level))
        }
        runner.describe(agent: device.agent) { result in
            switch result {
            case .success(let metadata): reply(Self.response(metadata.violations(of: device), level: level))
            case .failure(let failure): reply(Self.response([AgentObjection("\(failure)")], level: level))
            }
        }
    }

    private static func response(_ found: [AgentObjection], warnings: [String]? = nil, level: UInt8) -> AdminResponse {
        let subjects: [AgentObjection.Subject]? = AgentObjection.subjects(of: found, atLevel: level)
        return .fencing(.objections(found.map(\.text), warnings: warnings, subjects: subjects))
    }

    /// Checks the devices concurrently; each result also counts as this node's periodic check.
    private func check(_ names: [String], _ reply: @escaping AdminReply) {
        let known: [FenceDevice] = state.fencingConfiguration.fenceDevices
        if let name = names.first(where: { name in !known.contains { $0.name == name } }) {
            let list: String = known.map(\.name).joined(separator: ", ")
            let text: String = "there is no fence device \"\(name)\"; fence devices: \(list)"
            return reply(.failed(AdminFailure(.refused, text)))
        }
        let chosen: [FenceDevice] = known.filter { names.isEmpty || names.contains($0.name) }
        if chosen.isEmpty { return reply(.fencing(.checks([]))) }
        let results: CheckResults = CheckResults(count: chosen.count) { reply(.fencing(.checks($0))) }
        let conflicts: [PlugConflict] = PlugConflict.all(in: state.configuration.fenceDevices)
        for (index, device) in chosen.enumerated() {
            let conflict: PlugConflict? = conflicts.first { $0.involves(device.name) }
            let began: Instant = Clock.monotonic()
            runner.check(DeviceCheckup(device, nodes: device.targets.keys.sorted())) { [inbox, state] result in
                let readings: PowerReadings = PowerReadings(device, result, began: began)
                inbox.put(.input(.powerReadings(readings)))
                inbox.put(.deviceAsked(device, CheckResult(result)))
                var view: FenceCheckView = FenceCheckView(device.name, result)
                view.failure = view.failure ?? conflict.map { "\($0); \(PlugConflict.remedy)" }
                // The log learns of a repair only after this check.
                let objection: FenceObjection? = state.objection(to: device) { readings.isOff[$0] != false }
                view.failure = view.failure ?? objection?.description
                results.put(view, at: index)
            }
        }
    }

    /// Collects the results until every device has one.
    private final class CheckResults: Sendable {
        private let views: Mutex<[FenceCheckView?]>
        private let completion: @Sendable ([FenceCheckView]) -> Void

        init(count: Int, completion: @escaping @Sendable ([FenceCheckView]) -> Void) {
            views = Mutex([FenceCheckView?](repeating: nil, count: count))
            self.completion = completion
        }

        func put(_ view: FenceCheckView, at index: Int) {
            let all: [FenceCheckView] = views.withLock { views -> [FenceCheckView] in
                views[index] = view
                return views.contains { $0 == nil } ? [] : views.compactMap(\.self)
            }
            if !all.isEmpty { completion(all) }
        }
    }
}

extension FenceCheckView {
    fileprivate init(_ device: String, _ result: Result<DeviceReport, FenceFailure>) {
        switch result {
        case .failure(let failure): self.init(device: device, took: nil, failure: failure.reason)
        case .success(let report):
            let powers: [Power] = report.powers.sorted { $0.key < $1.key }.map { node, reading in
                switch reading {
                case .on: Power(node: node, isOn: true)
                case .off: Power(node: node, isOn: false)
                case .unknown(let reason): Power(node: node, isOn: nil, failure: reason)
                }
            }
            self.init(device: device, took: Milliseconds(report.took.milliseconds), failure: nil, nodes: powers)
            identified = report.identified.isEmpty ? nil : report.identified.sorted()
        }
    }
}

extension PowerReadings {
    init(_ device: FenceDevice, _ result: Result<DeviceReport, FenceFailure>, began: Instant) {
        let powers: [NodeName: PowerReading] = (try? result.get())?.powers ?? [:]
        let known: [NodeName: PowerReading] = powers.filter { $0.value == .on || $0.value == .off }
        self.init(device: device, isOff: known.mapValues { $0 == .off }, began: began)
    }
}

extension CheckResult {
    /// Classifies a check for the device watch.
    init(_ result: Result<DeviceReport, FenceFailure>) {
        switch result {
        case .success(let report):
            let unknown: [(node: NodeName, reason: String)] = report.powers.sorted { $0.key < $1.key }.compactMap {
                node,
                reading in
                if case .unknown(let reason) = reading { (node: node, reason: reason) } else { nil }
            }
            guard let first = unknown.first else {
                self = .passed
                return
            }
            let nodes: [NodeName] = unknown.map(\.node)
            let reason: String = "the power state of \(nodes.joined(separator: ", ")) is unknown: \(first.reason)"
            self = .failed(reason, nodes: Set(nodes))
        case .failure(let failure):
            switch failure.kind {
            case .passing, .lasting: self = .failed(failure.reason, nodes: nil)
            case .refused: self = .refused(failure.reason)
            case .gaveWay: self = .gaveWay
            }
        }
    }
}
