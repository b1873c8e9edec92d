import Primitives

extension FencingPlan {
    /// How long after the first half of an even split the second one fences, unless the site has delays of its own.
    public static let defaultRaceGap: Duration = .seconds(10)

    /// The bounds of the wait before "off", in milliseconds: the plan's delay and that of the slowest first device.
    ///
    /// It includes the agents' own parameter `delay`, because a running agent cannot be called back.
    public var delayRange: ClosedRange<Int64> {
        guard let delay else { return 0...0 }
        var (least, most): (Int64, Int64) = (0, 0)
        for device in levels.first ?? [] {
            let base: Int64 = device.delay?.count ?? 0
            least = max(least, base + (device.agentDelay ?? 0))
            most = max(most, max(base, device.longestDelay?.count ?? 0) + (device.agentDelay ?? 0))
        }
        return (delay.milliseconds + least)...(delay.milliseconds + most)
    }

    /// The plan for a fence whose `delayRange` has already been waited for.
    public var withoutDelay: FencingPlan {
        var plan: FencingPlan = self
        plan.delay = nil
        for (index, device) in (levels.first ?? []).enumerated() where device.agentDelay != nil {
            plan.levels[0][index].parameters["delay"] = nil
        }
        return plan
    }
}

extension FenceDevice {
    /// The agent's parameter `delay` in milliseconds; nil for a value that is left to the agent.
    public var agentDelay: Int64? {
        guard let seconds: UInt16 = parameters["delay"].flatMap({ UInt16($0) }) else { return nil }
        return Int64(seconds) * 1000
    }
}
