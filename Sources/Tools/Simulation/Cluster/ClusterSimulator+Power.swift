import ClusterModel
import NodeCore
import Primitives
import Recovery

/// Power controllers, sound and otherwise.
extension ClusterSimulator {
    /// How long a client repeats a request that a BMC does not answer, and at what interval.
    private static let bmcTimeout: TrueTime = 5_000_000_000
    private static let bmcRetransmission: TrueTime = 1_000_000_000

    /// How long a request waits for the port of a host's BMC; nil if it times out.
    private func timeToReach(_ host: SimulatedHost) -> TrueTime? {
        let blocked: TrueTime = host.port.outage.bmc - now
        guard blocked > 0 else { return 0 }
        let time: TrueTime = (blocked / Self.bmcRetransmission + 1) * Self.bmcRetransmission
        return time < Self.bmcTimeout ? time : nil
    }

    mutating func fence(_ index: Int, _ target: NodeID, _ incarnation: Incarnation, _ plan: FencingPlan) {
        observer.fences(target, incarnation, by: hosts[index])
        powerOffByController(index, target, incarnation, plan)
    }

    /// Sends a power-off on its way.
    mutating func powerOffByController(_ index: Int, _ target: NodeID, _ incarnation: Incarnation, _ plan: FencingPlan)
    {
        fences += 1
        note(index, "asks the controller of n\(target.rawValue) to power incarnation \(incarnation) off")
        guard let victim = self.index(of: target) else { return }
        hosts[index].load.bmcRequests += 1
        // The power goes after half of the exchange with the BMC, unless the hardware takes longer.
        let half: TrueTime = fenceDelay(of: hosts[victim].controller) / 2
        let wait: TrueTime? = timeToReach(hosts[victim])
        let lag: TrueTime =
            (hosts[victim].isPowered ? max(0, options.hardware.powerOffTime.nanoseconds - half) : 0)
            + (wait ?? Self.bmcTimeout) + Duration.milliseconds(plan.delayRange.lowerBound).nanoseconds
        let delay: TrueTime = half * 2 + lag
        let command = PowerCommand(
            asker: index,
            askerIncarnation: hosts[index].disk.incarnation,
            target: victim,
            incarnation: incarnation,
            endsAt: now + delay,
            powersOn: plan.levels.indices.contains(where: plan.powersOn)
        )
        let routed: Bool = options.reachesBMCs(hosts[index].id) && wait != nil
        queue.insert(routed ? .command(command) : .fenceEnds(command, worked: false, lies: false), at: now + half + lag)
        controllersRestAt = max(controllersRestAt, now + delay)
        hosts[victim].isFencedUntil = max(hosts[victim].isFencedUntil, now + delay)
        hosts[victim].fencer = index
    }

    private mutating func fenceDelay(of controller: SimulatedHost.Controller) -> TrueTime {
        let delay = Int64.random(in: options.fenceDelay, using: &random)
        return controller.slowUntil > now ? delay * controller.slowness : delay
    }

    /// The command has reached the controller.
    mutating func obey(_ command: PowerCommand) {
        let controller = hosts[command.target].controller
        var worked = true
        var lies = false
        if controller.failsUntil > now {
            worked = false
            // One that fails may have cut the power all the same; one without power of its own cannot.
            if hosts[command.target].isPowered, Bool.random(using: &random) { cutPower(command.target) }
        } else if controller.liesUntil > now {
            lies = true
            let moment = command.endsAt + controller.lateness
            if controller.lateness > 0 {
                queue.insert(.cutPower(command.target), at: moment)
                boot(command.target, after: moment)
            }
        } else if controller.miswiredUntil > now, let other = controller.wiredTo {
            lies = true
            cutPower(other)
            boot(other, after: command.endsAt)
        } else {
            cutPower(command.target)
        }
        if options.hardware.bootsAfterEveryFence { boot(command.target, after: command.endsAt) }
        queue.insert(.fenceEnds(command, worked: worked, lies: lies), at: command.endsAt)
    }

    /// Sends an order to power on on its way.
    mutating func powerOnByController(_ index: Int, _ target: NodeID) {
        powerOns += 1
        note(index, "asks the controller of n\(target.rawValue) to power it on")
        guard let victim = self.index(of: target), timeToReach(hosts[victim]) != nil else { return }
        if options.reachesBMCs(hosts[index].id) { boot(victim, after: now) }
    }

    mutating func cutPower(_ index: Int) {
        guard hosts[index].isPowered else { return }
        note(index, "is powered off by a controller")
        powerOff(hosts[index].id)
    }

    /// A machine that was powered off comes back by itself.
    private mutating func boot(_ index: Int, after end: TrueTime) {
        let time = end + Int64.random(in: options.bootDelay, using: &random)
        queue.insert(.boot(index), at: time)
        controllersRestAt = max(controllersRestAt, time)
    }

    /// The asker reads the state of the power, and hears what the controller says of it.
    mutating func endFence(_ command: PowerCommand, worked: Bool, lies: Bool) {
        let host = hosts[command.target]
        if lies, host.isPowered {
            observer.hasFalseFence = true
            note(command.target, "is said to be off, and is not")
            // An agent that started anew meanwhile is not meant, but what it found running is.
            host.falselyDead = max(host.falselyDead, command.incarnation)
        }
        // A machine that is on again would be read as on, so this attempt would fail; it is tried again.
        let isReadOff = lies || !host.isPowered
        let failure: String? = worked && isReadOff ? nil : "the controller does not answer"
        if !options.hardware.bootsAfterEveryFence, failure == nil, command.powersOn,
            hosts[command.asker].agent?.core.incarnation == command.askerIncarnation
        {
            boot(command.target, after: now)
        }
        let input = NodeInput.fenceEnded(
            node: host.id,
            incarnation: command.incarnation,
            failure: failure,
            devices: ["bmc-n\(host.id.rawValue)"],
            offAfter: lies ? nil : hosts[command.asker].clock.local(now)
        )
        queue.insert(.tell(command.asker, command.askerIncarnation, input), at: now)
    }

    /// Reads the power of a node in its grace.
    mutating func readPower(_ index: Int, _ query: PowerQuery) {
        guard let target: SimulatedHost = self.index(of: query.node).map({ hosts[$0] }) else { return }
        hosts[index].load.bmcRequests += 1
        let wait: TrueTime? = timeToReach(target)
        let isSilent: Bool = target.controller.failsUntil > now || !options.reachesBMCs(hosts[index].id) || wait == nil
        let isOff: Bool? = isSilent ? nil : !target.isPowered
        let answer: Happening = .tell(index, hosts[index].disk.incarnation, .powerRead(query, isOff: isOff))
        queue.insert(answer, at: now + (wait ?? Self.bmcTimeout) + fenceDelay(of: target.controller) / 20)
    }

    /// Logs in to a controller of each node; one that lies answers like any other.
    mutating func checkControllers(_ index: Int, _ number: UInt64, _ checks: [FenceCheck]) {
        hosts[index].load.bmcRequests += checks.count
        let targets: [SimulatedHost?] = checks.map { self.index(of: $0.node).map { hosts[$0] } }
        let isSilent: Bool = targets.contains {
            $0.map { $0.controller.failsUntil > now || timeToReach($0) == nil } ?? true
        }
        let wait: TrueTime = targets.compactMap(\.self).map { timeToReach($0) ?? Self.bmcTimeout }.max() ?? 0
        let input: NodeInput = .fenceDevicesChecked(number: number, failure: isSilent ? "a BMC does not answer" : nil)
        let delay = wait + Int64.random(in: options.fenceDelay, using: &random) / 4
        queue.insert(.tell(index, hosts[index].disk.incarnation, input), at: now + delay)
    }
}
