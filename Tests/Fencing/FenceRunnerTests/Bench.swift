import CLinux
import ClusterModel
import LinuxIO
import Primitives
import Processes
import TestSupport

@testable import FenceRunner

/// A fence agent written by a test: keeps its power in a file, writes down what it was asked, and misbehaves on demand.
enum ScriptedAgent {
    static let name = "fence_scripted"

    static func install(in scratch: TemporaryDirectory) throws {
        try scratch.write(name, script, mode: 0o700)
        try scratch.write("power", "on")
    }

    static func device(
        _ scratch: TemporaryDirectory,
        name: String = "dev",
        fault: String = "none",
        password: String = "s3cret-Pw"
    ) -> FenceDevice {
        FenceDevice(
            name: name,
            agent: Self.name,
            parameters: ["state": scratch.path, "fault": fault],
            secrets: ["password": Secret(password)],
            targets: ["n1": "plug-1"]
        )
    }

    private static let script = """
        #!/bin/sh
        while IFS= read -r line; do
          case $line in
            action=*) action=${line#*=};; state=*) state=${line#*=};; fault=*) fault=${line#*=};;
            plug=*) plug=${line#*=};; nodename=*) node=${line#*=};; password=*) password=${line#*=};;
          esac
        done
        if [ "$action" = metadata ]; then
          echo '<resource-agent name="fence_scripted"><parameters>'
          for p in action plug state fault password power_timeout; do echo "<parameter name=\\"$p\\"/>"; done
          echo '<parameter name="must" required="1"/>'
          echo '</parameters><actions>'
          for a in on off status monitor metadata; do echo "<action name=\\"$a\\"/>"; done
          echo '</actions></resource-agent>'
          exit 0
        fi
        echo "$action $node $plug" >>"$state/log"
        tr '\\0' ' ' </proc/$$/cmdline >>"$state/seen"
        tr '\\0' ' ' </proc/$$/environ >>"$state/seen"
        case $fault-$action in
          refuse-*) echo "login with $password was refused" >&2; exit 1;;
          hang-monitor) echo >>"$state/monitors"; exec sleep 1000;;
          hang-off) trap '' TERM; sleep 1000 & echo $! >"$state/orphan"; wait;;
          flood-off) head -c 5000000 /dev/zero; head -c 5000000 /dev/zero >&2;;
          strange-off) exit 77;;
          die-off) kill -9 $$;;
          stuck-off) exit 0;;
          once-off) [ -e "$state/tried" ] || { echo >"$state/tried"; exit 1; };;
          noplug-status) [ "$plug" = plug-1 ] || { echo "no outlet $plug" >&2; exit 1; };;
        esac
        case $action in
          on|off) echo $action >"$state/power";;
          status) [ "$(cat "$state/power")" = on ] && exit 0; exit 2;;
        esac
        exit 0

        """
}

/// Runs orders and hands their events out in order.
final class Stand: Sendable {
    let runner: FenceRunner
    let events: AsyncStream<FenceEvent>

    init(searchPath: [String], memory: String? = nil) throws {
        let (stream, feed) = AsyncStream.makeStream(of: FenceEvent.self)
        events = stream
        runner = try FenceRunner(searchPath: searchPath, memory: memory) { feed.yield($0) }
    }

    deinit { runner.shutDown() }

    /// The events of one order: its end, and the powering on when it asked for one and was verified.
    func fence(_ devices: [FenceDevice], seconds: Int64 = 30, powersOn: Bool = false) async -> [FenceEvent] {
        var plan = FencingPlan(levels: devices.map { [$0] })
        if !powersOn { plan.fencedNodes = .off }
        return await fence(plan, seconds: seconds)
    }

    func fence(_ plan: FencingPlan, seconds: Int64 = 30) async -> [FenceEvent] {
        runner.fence(FenceOrder(id: 1, node: "n1", plan: plan, timeout: .seconds(seconds)))
        var result: [FenceEvent] = []
        for await event in events {
            result.append(event)
            if case .ended(_, .verified(_, _, staysOff: false, _, _)) = event { continue }
            break
        }
        return result
    }

    func check(_ device: FenceDevice, nodes: [NodeName] = []) async -> Result<DeviceReport, FenceFailure> {
        await withCheckedContinuation { continuation in
            runner.check(DeviceCheckup(device, nodes: nodes)) { continuation.resume(returning: $0) }
        }
    }

    func power(_ device: FenceDevice) async -> PowerReading? {
        switch await check(device, nodes: ["n1"]) {
        case .success(let report): report.powers["n1"]
        case .failure(let failure): .unknown(failure.reason)
        }
    }
}

extension [FenceEvent] {
    /// Why the order failed; nil when it did not.
    var failure: String? {
        if case .ended(_, .failed(let reason)) = first { reason } else { nil }
    }

    /// Which device verified; nil when none did.
    var verifiedBy: String? {
        if case .ended(_, .verified(let devices, _, _, _, _)) = first { devices.joined(separator: "+") } else { nil }
    }
}
