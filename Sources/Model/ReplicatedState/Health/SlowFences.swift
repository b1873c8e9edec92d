import ClusterModel
import Primitives

/// Warns of a power-off that took longer than the gap between the two halves of an even split.
public enum SlowFences {
    /// The lowest protocol level whose log has the times of fences.
    public static let protocolLevel: UInt8 = 6
    /// What the suggested delay adds to the measured time, in milliseconds.
    private static let margin: Int64 = 5000

    /// At most one finding, about the slowest fence, since one delay covers all.
    public static func findings(in state: ClusterState) -> [Finding] {
        let voters: [Node] = state.configuration.voters
        guard state.configuration.properties.stonithEnabled, voters.count.isMultiple(of: 2) else { return [] }
        let times: [(node: Node, time: Int64)] = voters.map { ($0, longestTime(of: $0.id, in: state)) }
        guard let slowest = times.max(by: { $0.time < $1.time }), slowest.time > 0 else { return [] }
        let plans: [FencingPlan] = voters.map { state.usableLevels(for: $0.id) }
        // A half that cannot fence all of the other half fences none of it.
        if plans.contains(where: \.isEmpty) { return [] }
        let least: Int64 = plans.map(\.delayRange.lowerBound).min() ?? 0
        let most: Int64 = plans.map(\.delayRange.upperBound).max() ?? 0
        let priority: Int64 = state.configuration.properties.priorityFencingDelay?.count ?? 0
        let ranges: [ClosedRange<Int64>] = plans.map(\.delayRange).sorted { $0.upperBound < $1.upperBound }
        // The priority delay separates the halves only if their priorities differ.
        let priorities: [NodeID: Int] = state.fencingPriorities
        let extra: Int64 = Set(voters.map { priorities[$0.id] ?? 0 }).count > 1 ? priority : 0
        let last: ClosedRange<Int64> = ranges[ranges.count - 1]
        let delays: RaceDelays = RaceDelays(ranges[0], (last.lowerBound + extra)...(last.upperBound + extra))
        let gap: Int64 = delays.decideOrder ? delays.spread : FencingPlan.defaultRaceGap.milliseconds
        guard slowest.time > gap else { return [] }
        let wanted: Int64 = slowest.time + margin
        var remedy: String = "haven property set priority-fencing-delay=\(seconds(wanted))s"
        if extra == 0 {
            // A delay on a device for several nodes would slow both halves alike.
            let delayed: FencingPlan? = plans.first { $0.delayRange.upperBound == most }
            if let device: FenceDevice = delayed?.levels.first?.first(where: { $0.targets.count == 1 }) {
                remedy = "haven stonith update \(device.name) pcmk_delay_base=\(seconds(least + wanted))s"
                if device.longestDelay != nil { remedy += " pcmk_delay_max=" }
            } else {
                remedy = "give the important resources a priority, and run \(remedy)"
            }
        }
        let text: String =
            "powering off \(slowest.node.name) took \(seconds(slowest.time)) s, but the halves of an even split fence "
            + "\(gap / 1000) s apart, so both could be powered off"
        return [Finding(.fenceSlow, subject: slowest.node.name, text, remedy: remedy)]
    }

    /// The longest power-off by devices that are still in use, from the last manual fence on.
    ///
    /// A later automatic fence does not replace it, because one that finds its node off already is always fast.
    private static func longestTime(of node: NodeID, in state: ClusterState) -> Int64 {
        var records: [FenceRecord] = (state.pastFences ?? []).filter { $0.node == node }.map(\.record)
        if let current: FenceRecord = state.fences[node] { records.append(current) }
        if records.isEmpty { return 0 }
        let devices: Set<String> = Set(state.usableLevels(for: node).devices.map(\.name))
        var longest: Int64 = 0
        for record in records {
            guard let means: FenceMeans = record.means, let time: Milliseconds = means.timeToOff,
                devices.isSuperset(of: means.devices)
            else { continue }
            longest = record.request == nil ? max(longest, time.count) : time.count
        }
        return longest
    }

    private static func seconds(_ milliseconds: Int64) -> Int64 { (milliseconds + 999) / 1000 }
}
