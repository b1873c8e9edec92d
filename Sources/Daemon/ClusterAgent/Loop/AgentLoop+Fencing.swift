import AdminAPI
import ClusterModel
import FenceProtocol
import FenceRunner
import LinuxIO
import NodeCore
import Primitives
import Recovery
import ReplicatedState
import Synchronization

/// Questions of operators about fence devices and agents.
extension AgentLoop {
    func answer(_ question: FencingQuestion, _ reply: @escaping @Sendable (AdminResponse) -> Void) {
        switch question {
        case .history(let node):
            if let node, core.state.configuration.node(named: node) == nil,
                !(core.state.pastFences ?? []).contains(where: { $0.name == node })
            {
                let names = core.state.configuration.nodes.map(\.name).joined(separator: ", ")
                return reply(.failed(AdminFailure(.refused, "there is no node \"\(node)\"; nodes: \(names)")))
            }
            reply(.fencing(.history(statusBuilder().fencingHistory(of: node))))
        case .agents: fences.runner.list { reply(.fencing(.agents($0))) }
        case .agent(let name):
            fences.runner.describe(agent: name) { result in
                switch result {
                case .success(let metadata):
                    let view = AgentDescription(metadata, of: name, supplied: FenceRequest.supplied)
                    reply(.fencing(.agent(view)))
                case .failure(let failure): reply(.failed(AdminFailure(.refused, "\(failure)")))
                }
            }
        case .validate(let device): validate((try? core.state.configuration.unmasking(device)) ?? device, reply)
        case .check(let names): check(names, reply)
        }
    }

    private func validate(_ device: FenceDevice, _ reply: @escaping @Sendable (AdminResponse) -> Void) {
        if let agent = NativeAgent(rawValue: device.agent) {
            let verdict = agent.verdict(on: device)
            return reply(.fencing(.objections(verdict.objections, warnings: verdict.warnings)))
        }
        fences.runner.describe(agent: device.agent) { result in
            switch result {
            case .success(let metadata): reply(.fencing(.objections(metadata.violations(of: device))))
            case .failure(let failure): reply(.fencing(.objections(["\(failure)"])))
            }
        }
    }

    /// Asks devices for real, all at once; what they say counts as a check that this node made by itself.
    private func check(_ names: [String], _ reply: @escaping @Sendable (AdminResponse) -> Void) {
        let known = core.state.configuration.fenceDevices
        if let name = names.first(where: { name in !known.contains { $0.name == name } }) {
            let list = known.map(\.name).joined(separator: ", ")
            let text = "there is no fence device \"\(name)\"; fence devices: \(list)"
            return reply(.failed(AdminFailure(.refused, text)))
        }
        let chosen = known.filter { names.isEmpty || names.contains($0.name) }
        if chosen.isEmpty { return reply(.fencing(.checks([]))) }
        let results = CheckResults(count: chosen.count) { reply(.fencing(.checks($0))) }
        for (index, device) in chosen.enumerated() {
            fences.runner.check(DeviceCheckup(device, nodes: device.targets.keys.sorted())) { [inbox] result in
                inbox.put(.deviceAsked(device, CheckResult(result)))
                results.put(FenceCheckView(device.name, result), at: index)
            }
        }
    }

    /// An operator found a device in order: the other nodes, which may have given it up, ask it again.
    func tellOthersToAsk(_ device: FenceDevice) {
        for node in core.state.configuration.nodes.map(\.id) where node != core.id && core.isHeard(node) {
            guard let id = try? SystemRandom.random128() else { return }
            // It is no harm if that gets lost: they ask by themselves, or the operator does.
            let request = AdminRequest.fencing(.check(devices: [device.name]))
            links.send(.request(id, request, uid: 0), to: node, now: Clock.monotonic())
        }
    }

    /// What devices have said, until all have.
    private final class CheckResults: Sendable {
        private let views: Mutex<[FenceCheckView?]>
        private let completion: @Sendable ([FenceCheckView]) -> Void

        init(count: Int, completion: @escaping @Sendable ([FenceCheckView]) -> Void) {
            views = Mutex([FenceCheckView?](repeating: nil, count: count))
            self.completion = completion
        }

        func put(_ view: FenceCheckView, at index: Int) {
            let all = views.withLock { views -> [FenceCheckView] in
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
            let powers = report.powers.sorted { $0.key < $1.key }.map { node, reading in
                switch reading {
                case .on: Power(node: node, isOn: true)
                case .off: Power(node: node, isOn: false)
                case .unknown(let reason): Power(node: node, isOn: nil, failure: reason)
                }
            }
            self.init(device: device, took: Milliseconds(report.took.milliseconds), failure: nil, nodes: powers)
        }
    }
}

extension CheckResult {
    /// What a check says about a device in the long run.
    init(_ result: Result<DeviceReport, FenceFailure>) {
        switch result {
        case .success(let report):
            let unknown = report.powers.sorted { $0.key < $1.key }.compactMap { node, reading in
                if case .unknown(let reason) = reading { (node: node, reason: reason) } else { nil }
            }
            guard let first = unknown.first else {
                self = .passed
                return
            }
            let nodes = unknown.map(\.node)
            let reason = "the power of \(nodes.joined(separator: ", ")) is not known to it: \(first.reason)"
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
