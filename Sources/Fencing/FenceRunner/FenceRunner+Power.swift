public import ClusterModel
public import Primitives
internal import Synchronization

extension FenceRunner {
    /// Reads a node's power from all devices of a plan, which must not be empty, and calls `completion` once.
    ///
    /// It gets true as soon as all devices of one level report "off". Otherwise it gets nil if a device failed.
    public func readPower(of node: NodeName, by plan: FencingPlan, completion: @escaping @Sendable (Bool?) -> Void) {
        let tally: PowerTally = PowerTally(plan, completion: completion)
        for device in plan.devices {
            var checkup: DeviceCheckup = DeviceCheckup(device, nodes: [node])
            checkup.readsOnly = true
            check(checkup) { result in tally.add((try? result.get())?.powers[node] ?? .unknown(""), of: device.name) }
        }
    }
}

private final class PowerTally: Sendable {
    private let plan: FencingPlan
    private let completion: @Sendable (Bool?) -> Void
    /// Nil once the result is reported.
    private let readings: Mutex<[String: PowerReading]?> = Mutex([:])

    init(_ plan: FencingPlan, completion: @escaping @Sendable (Bool?) -> Void) {
        self.plan = plan
        self.completion = completion
    }

    func add(_ reading: PowerReading, of device: String) {
        readings.withLock { readings in
            readings?[device] = reading
            guard let known: [String: PowerReading] = readings else { return }
            let isOff: Bool = plan.levels.contains { $0.allSatisfy { known[$0.name] == .off } }
            guard isOff || known.count == plan.devices.count else { return }
            readings = nil
            completion(isOff || known.values.allSatisfy { $0 == .on || $0 == .off } ? isOff : nil)
        }
    }
}
