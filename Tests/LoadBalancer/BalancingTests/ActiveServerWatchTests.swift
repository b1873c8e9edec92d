import Balancing
import LoadBalancerModel
import Testing

@Suite
struct ActiveServerWatchTests {
    /// Each state has a server and two backups: up, down by checks, taken out by the cluster, or back from that.
    @Test(arguments: [
        ("uuu ouu", [0, 2]), ("ouu buu", [1, 2]), ("duu dou", [0, 1]), ("dou dbu", [0, 2]), ("udd odd oud", [0, 2]),
        ("uuu duu", []), ("duu uuu", []), ("uuu uou", []), ("uou ubu", []), ("udd odd bdd", []), ("ouu", []),
        ("uoo doo dbo duo uuo", [0, 2, 1, 2]), ("duu dou uou dou uou", [0, 1, 1, 2]),
    ])
    func `Sessions end only when the cluster changes the active server`(states: String, expected: [Int]) {
        var watch = ActiveServerWatch()
        var awaited = [false, false, false]
        let ended = states.split(separator: " ").flatMap { state in
            var members: [ActiveServerWatch.Member] = state.enumerated().map { index, letter in
                let condition = ServerCondition(admin: .ready, isHealthy: "ub".contains(letter))
                return .init(
                    "\(index)",
                    .init(condition, isBackup: index > 0),
                    isAwaited: awaited[index] || letter == "o"
                )
            }
            defer { awaited = members.map(\.isAwaited) }
            return watch.update(&members)
        }
        #expect(ended == expected)
    }
}
