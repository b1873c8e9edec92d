internal import AdminAPI
internal import Lab
internal import Processes

extension Stage {
    /// The certificate of the tour's own authority, on the client.
    static let authorityFile = "\(ServiceFiles.directory)/ca.pem"
    static let redisResource = "Redis"
    /// The one that takes writes.
    static let redisMaster = "\(redisResource):promoted"

    /// Starts what control planes have on every host, and gives each a listener on the address.
    func setUpServices() throws {
        guard let first = hosts.first else { return }
        try write(ServiceClient.program, ServiceClient.text, on: LabSpecification.client)
        tell("\n== HTTPS, with a certificate from a temporary CA")
        try createCertificate(on: first)
        let certificate = ["mode=http", "crt=\(ServiceFiles.directory)/public.pem"]
        try listener(.https, certificate, on: first) { _ in ["check", "inter", "1s"] }
        tell("\n== a WebSocket server on every host")
        try serve("websocket.py", ServiceFiles.websocket, "exec python3 -I -S \(ServiceFiles.directory)/websocket.py")
        try listener(.websocket, ["mode=http", "timeout-tunnel=1h"], on: first) { _ in ["check", "inter", "1s"] }
        // The leader first, for that is who will lose its power.
        let leader = try waitForLeader()
        tell("\n== MariaDB on every host, with \(leader) as the single writer while it is up")
        try serve("mariadb.cnf", ServiceFiles.databaseSettings, ServiceFiles.databaseStart)
        try listener(.database, ["mode=tcp", "mysql-check=user haven"], on: first) { host in
            let words = ["check", "inter", "500ms", "on-marked-down", "shutdown-sessions"]
            return words + (host == leader ? ["on-marked-up", "shutdown-backup-sessions"] : ["backup"])
        }
        tell("\n== Redis as a promotable clone; the listener's health check finds the master")
        for (host, address) in try addresses() {
            try write(ServiceFiles.redisFile, ServiceFiles.redisSettings(address: address), on: host)
            try run(["sh", "-c", ServiceFiles.namesFromFiles], on: host)
        }
        let words = ["op", "monitor", "interval=2s", "promotable", "notify=true"]
        try type(["haven", "resource", "create", Self.redisResource, "ocf:heartbeat:redis"] + words, on: first)
        try listener(.redis, ["mode=tcp", "redis-check=master"], on: first) { _ in
            ["check", "inter", "300ms", "rise", "1", "fall", "1", "on-marked-down", "shutdown-sessions"]
        }
    }

    /// Waits until the replicas follow the promoted Redis.
    ///
    /// Their agent waits for that in its `notify` action. If the master is lost meanwhile, the action runs into its
    /// timeout, and the next promotion has to wait for it.
    func waitForRedisReplicas() throws {
        try wait(for: "the Redis replicas follow the master", patience: .seconds(60)) {
            try hosts.allSatisfy { try !lab.host($0).run(["pgrep", "-f", "heartbeat/redis notify"]).isSuccess }
        }
    }

    /// Asks once as a user would, who knows the authority and nothing else.
    func showEncryption() throws {
        let url = "https://\(Self.address)/?id=tour"
        let words = ["curl", "--silent", "--show-error", "--fail", "--cacert", Self.authorityFile, url]
        let answer = try type(words, on: LabSpecification.client)
        guard answer.hasSuffix(" tour\n") else { throw TourError("\(url) returned \(answer)") }
    }

    /// The addresses of all hosts' own services, by name.
    func addresses() throws -> [(host: String, address: String)] {
        try hosts.map { ($0, try lab.host($0).address(on: .service)) }
    }

    /// Makes an authority and a certificate for the address; every node gets the second, the client only knows the first.
    private func createCertificate(on host: String) throws {
        try run(["sh", "-s"], on: host, input: ServiceFiles.certificateScript(address: Self.address))
        let pair = try run(["cat", "\(ServiceFiles.directory)/public.pem"], on: host)
        for other in hosts where other != host { try write("\(ServiceFiles.directory)/public.pem", pair, on: other) }
        let authority = try run(["cat", Self.authorityFile], on: host)
        try write(Self.authorityFile, authority, on: LabSpecification.client)
    }

    /// Writes a service's file on every host, and starts the service now and at every boot.
    private func serve(_ file: String, _ text: (String) -> String, _ start: String) throws {
        let name = String(file.prefix { $0 != "." })
        for (host, address) in try addresses() {
            try write("\(ServiceFiles.directory)/\(file)", text(address), on: host)
            try startAtBoot(name, start, on: host)
        }
    }

    private func waitForLeader() throws -> String {
        var leader: String?
        try wait(for: "the cluster has a leader", patience: .seconds(30)) {
            leader = status()?.quorum.leader
            return leader != nil
        }
        return leader ?? ""
    }

    private func listener(
        _ service: TourService,
        _ settings: [String],
        on host: String,
        words: (String) -> [String]
    ) throws {
        let port = service == .https ? Self.serverPort : service.port
        try listener(service.rawValue, service.port, settings, on: host, serverPort: port, words: words)
    }
}
