import AdminAPI
import AdminIO
import CLinux
import ClusterModel
import ClusterSetup
import LinuxIO
import Primitives
import Processes

/// How long a cluster of real agents takes to notice that one of them is dead.
struct DetectionBenchmark {
    private var nodes: [Int] = [3]
    private var profiles: [TimingProfile] = [.lan, .fast]
    private var runs = 10
    private var agent: String

    /// How long the leader is left alone between two questions.
    private static let lookInterval = Duration.milliseconds(2)
    /// How long a cluster may take to be complete, on a machine that has other work as well.
    private static let patience = Duration.seconds(90)
    /// What a measurement may add to the time of the profile: a late look, and an agent that waits for a processor.
    private static let tolerance = Duration.milliseconds(50)

    init?(_ words: ArraySlice<String>) {
        agent = Programs.beside("havend")
        var rest = words
        while let option = rest.popFirst() {
            guard let value = rest.popFirst() else { return nil }
            switch option {
            case "--nodes":
                guard let count = Int(value), (3...32).contains(count) else { return nil }
                nodes = [count]
            case "--profile":
                guard let profile = TimingProfile(rawValue: value) else { return nil }
                profiles = [profile]
            case "--runs":
                guard let count = Int(value), (1...1000).contains(count) else { return nil }
                runs = count
            case "--agent": agent = value
            default: return nil
            }
        }
    }

    /// Whether every death was noticed in the time of its profile.
    func run() throws -> Bool {
        var isGood = true
        print(
            "| nodes | profile | a silent node is lost after | noticed after its death, median | shortest | longest |"
        )
        print("|---|---|---|---|---|---|")
        for count in nodes {
            let cluster = try TestCluster(count, agent: agent, isRealtime: true)
            defer { cluster.close() }
            for profile in profiles { isGood = try measure(cluster, profile) && isGood }
        }
        return isGood
    }

    private func measure(_ cluster: TestCluster, _ profile: TimingProfile) throws -> Bool {
        let count = cluster.agents.count
        var leader = try waitUntilComplete(cluster)
        let limit = try choose(profile, leader, cluster)
        var times: [Duration] = []
        for run in 0..<runs {
            leader = try waitUntilComplete(cluster)
            // Another one each time, and never the one that is asked.
            let victim = (leader + 1 + run % (count - 1)) % count
            times.append(try time(from: leader, toLose: victim, cluster))
            try cluster.restart(victim)
        }
        times.sort()
        func text(_ time: Duration) -> String { "\(time.milliseconds) ms" }
        let row = [limit, times[times.count / 2], times[0], times[times.count - 1]].map(text)
        print("| \(count) | `\(profile.rawValue)` | \(row.joined(separator: " | ")) |")
        return times[times.count - 1] <= limit + Self.tolerance
    }

    /// Changes the profile.
    ///
    /// - Returns: After what silence a node is lost, once everybody says so.
    private func choose(_ profile: TimingProfile, _ leader: Int, _ cluster: TestCluster) throws -> Duration {
        let client = AdminClient(path: cluster.paths[leader].socket, timeoutSeconds: 30)
        let end = Clock.monotonic() + Self.patience
        var isAsked = false
        while Clock.monotonic() < end {
            // It is refused while leases of the profile before may be left.
            if !isAsked, case .done = try client.send(.edit(.setProperty(.profile(profile)), expected: nil)) {
                isAsked = true
            }
            if case .timing(let view) = try client.send(.timing), view.profile == profile, view.nodesElsewhere.isEmpty {
                return view.lostAfter.duration
            }
            Pause.until(Clock.monotonic() + .milliseconds(100))
        }
        throw BenchmarkError("the cluster does not take the profile \(profile.rawValue)")
    }

    /// Waits until all nodes are online.
    ///
    /// - Returns: The place of the leader among the agents.
    private func waitUntilComplete(_ cluster: TestCluster) throws -> Int {
        let end = Clock.monotonic() + Self.patience
        while Clock.monotonic() < end {
            for paths in cluster.paths {
                // An agent that has just been started has no socket yet.
                guard case .status(let view)? = try? AdminClient(path: paths.socket, timeoutSeconds: 10).send(.status)
                else { continue }
                if view.quorum.isQuorate, view.nodes.allSatisfy({ $0.state == .online }),
                    let name = view.quorum.leader, let number = Int(name.dropFirst())
                {
                    return number - 1
                }
                break
            }
            Pause.until(Clock.monotonic() + .milliseconds(100))
        }
        throw BenchmarkError("the cluster is not complete")
    }

    /// Kills an agent and asks the leader until it has taken the node for lost.
    private func time(from leader: Int, toLose victim: Int, _ cluster: TestCluster) throws -> Duration {
        let client = AdminClient(path: cluster.paths[leader].socket, timeoutSeconds: 10)
        let began = Clock.monotonic()
        try SystemError.check("kill") { haven_kill(cluster.agents[victim].pid, SIGKILL) }
        while Clock.monotonic() < began + Self.patience {
            if case .status(let view) = try client.send(.status), view.nodes[victim].state == .lost {
                return Clock.monotonic() - began
            }
            Pause.until(Clock.monotonic() + Self.lookInterval)
        }
        throw BenchmarkError("node \(victim + 1) is dead and not lost")
    }
}
