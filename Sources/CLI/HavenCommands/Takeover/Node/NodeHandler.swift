import AdminAPI
import CLinux
import ClusterModel
import ClusterSetup
import Foundation
import LinuxIO
import Primitives

/// Carries out one `NodeRequest` on this node.
enum NodeHandler {
    private static let lockPath: String = "/run/haven-takeover-node.lock"

    static func serve(_ session: Session) throws {
        guard geteuid() == 0 else {
            throw CommandFailure(.failed, "a takeover needs root or passwordless sudo on every node")
        }
        let input: Data = Data(try session.host.read("-"))
        guard let request: NodeRequest = try? JSONDecoder().decode(NodeRequest.self, from: input) else {
            throw CommandFailure(.failed, "unknown request; install the same version of Haven on every node")
        }
        session.print(String(decoding: try NodeRequest.encode(try answer(request, session)), as: UTF8.self))
    }

    private static func answer(_ request: NodeRequest, _ session: Session) throws -> any Encodable {
        switch request {
        case .survey: return try NodeSurveyor(host: session.host).run()
        case .verify(let configuration, let node): return try NodeVerification(configuration, node: node, session.host)
        case .addresses: return try InterfaceAddress.external()
        case .haproxyState(let sockets): return HAProxyControl(statsSockets: sockets)?.state() as HAProxyState?
        case .proxyConnections(let ports):
            let numbers: Set<UInt16> = Set(ports.map(\.endpoint.port))
            return try RunningProcess.sockets(of: "haven-proxy").count {
                numbers.contains($0.local.port) && !ParkedBinds.contains($0.local)
            }
        case .formerFiles(let base, let node): return try FormerFiles(on: node, base: base, session.host)
        case .change(let change):
            // The change of an interrupted takeover may still be running.
            let lock: Int32 = try Descriptor.open(lockPath, O_RDWR | O_CREAT, mode: 0o600).release()
            defer { close(lock) }
            try Polling.wait(TakeoverLimits.program) { FileLock.tryLock(lock) ? [] : ["\(lockPath) is still locked"] }
            try perform(change, session)
            return true
        }
    }

    private static func perform(_ change: NodeChange, _ session: Session) throws {
        let agent: AgentService = AgentService(paths: .standard)
        switch change {
        case .carryOverEnvironment: try PacemakerEnvironment.read().carryOver()
        case .pinPorts(let ports):
            try PortPin.set(ports)
            try TakeoverMarks(.standard).setSharingPorts(true)
        case .unpinPorts(let ports):
            try PortPin.clear(ports)
            try TakeoverMarks(.standard).setSharingPorts(false)
        case .prepareSync(let script, let serial): try RetiredUnit.prepare(script, serial: serial, session)
        case .prepareKeepalived(let record): try record.write(KeepalivedRecord.path, session)
        case .retire(let services): for service in services { try RetiredUnit(service).retire() }
        case .restore(let services): for service in services { try RetiredUnit(service).restore() }
        case .recordNotified(let records):
            for (script, record) in records { try NotifyRecords(.standard).write(record, for: script) }
        case .softStopHAProxy(let unit): try HAProxyControl.softStop(SystemService(unit: unit))
        case .startHAProxy(let unit): try HAProxyControl.start(SystemService(unit: unit))
        case .sendToHAProxy(let commands, let sockets):
            guard let control: HAProxyControl = HAProxyControl(statsSockets: sockets) else {
                throw CommandFailure(.failed, "HAProxy does not respond on its sockets; check systemctl status haproxy")
            }
            try control.execute(commands)
        case .killKeepalived(let unit): try KeepalivedControl.kill(SystemService(unit: unit))
        case .startKeepalivedOnHolder(let unit, let addresses):
            try KeepalivedControl.startOnHolder(SystemService(unit: unit), of: addresses)
        case .removeFromLoopback(let addresses): try KeepalivedControl.removeFromLoopback(addresses)
        case .start(let unit): try SystemService(unit: unit).start()
        case .stop(let units): for unit in units { try SystemService(unit: unit).controlAlone("stop") }
        case .stopIfExited(let unit): try SystemService(unit: unit).stopIfExited()
        case .startOthers(let units, let ifEnabled):
            for service in units.map(SystemService.init) where try service.property("LoadState") == "loaded" {
                if try !ifEnabled || service.property("UnitFileState") == "enabled" { try service.control("start") }
            }
        case .setEnabled(let isEnabled, let units):
            for unit in units { try SystemService(unit: unit).control(isEnabled ? "enable" : "disable") }
        case .disableHaven:
            try agent.disable()
            let remedy: String = "run haven cluster start --all, so that the cluster can stop as a whole"
            try Polling.wait(TakeoverLimits.settling) { agent.isRunning ? ["the agent still runs; \(remedy)"] : [] }
        case .destroyHaven:
            if agent.isRunning, case (let present, _) = try session.configuration(),
                !present.resources.isEmpty || !present.listeners.isEmpty
            {
                let remedy: String = "if it is not needed, run haven cluster stop --all --leave-running"
                throw CommandFailure(.failed, "the Haven cluster \"\(present.name)\" is in use; \(remedy)")
            }
            try ClusterMembership.destroy(everyNode: false, remoteShell: [], session)
        }
    }
}
