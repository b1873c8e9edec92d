internal import AdminAPI
internal import LinuxIO
internal import Primitives

/// The step in which a node stays online but cannot serve its listeners, as after a broken upgrade.
extension Itinerary {
    /// How long the repaired proxy may take to listen on a loaded host.
    private static let proxyRestartTimeout: Duration = .seconds(60)
    /// How long a repaired node must be ready before it takes a virtual IP again.
    private static let readinessDelay: Duration = .seconds(5)
    /// The proxy's executable, in shell syntax.
    private static let proxyPath: String = #""$(realpath "$(command -v haven-proxy)")""#

    mutating func proxyLoss() throws -> StepResult {
        let before: StatusView = try activeIsLeader()
        let active: String = try activeHost()
        stage.tell("killing the proxy of \(active), and replacing its executable with one that fails")
        let fault: Instant = Clock.monotonic()
        // Mounts and process IDs are private to the lab host.
        let script: String = "ids=$(pidof haven-proxy) && mount --bind /bin/false \(Self.proxyPath) && kill -KILL $ids"
        try stage.run(["sh", "-c", script], on: active)
        try waitUntilAnswered(after: Clock.monotonic())
        guard stage.place(of: Stage.addressResource, in: stage.status(without: active)) != active else {
            throw TourError("\(Stage.addressResource) is still on \(active), whose proxy should be unable to start")
        }
        try repairProxy(on: active)
        // The node's servers stayed up, so no session may have left them.
        return try conclude(.proxyLoss, fault, before, stage.status(), victims: [])
    }

    private func repairProxy(on host: String) throws {
        stage.tell("restoring the proxy's executable on \(host)")
        try stage.run(["sh", "-c", "umount --lazy \(Self.proxyPath)"], on: host)
        try stage.wait(for: "the proxy of \(host) listens", patience: Self.proxyRestartTimeout, interval: .seconds(1)) {
            try !stage.run(["ss", "-Hltn", "sport = :\(Stage.webPort)"], on: host).isEmpty
        }
        try pause(until: Clock.monotonic() + Self.readinessDelay)
        try recover()
        stage.tell("the proxy of \(host) runs again")
    }
}
