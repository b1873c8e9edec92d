import ClusterModel
import Primitives
import ReplicatedState
import StandbyChecks
import Testing

func agent(_ type: String, _ parameters: [String: String] = [:]) -> Resource {
    var specification = OCFSpecification(provider: "heartbeat", type: type)
    specification.parameters = parameters
    return Resource(name: type, kind: .ocf(specification))
}

@Suite
struct StandbyVerdictTests {
    private var (own, holder) = (StartObservation(), StartObservation())
    private var named: Set<String> = []
    private var job = StartJob(agent("nginx"))

    private var result: String {
        var verdict = StandbyVerdict()
        verdict.compare(own, naming: named, with: holder, of: "a", job)
        return verdict.missing.map { "missing: \($0)" } ?? verdict.doubt.map { "doubt: \($0)" } ?? "ok"
    }

    @Test
    mutating func `A validation counts only if it ends otherwise on the holder`() {
        own.validations["its agent's validate-all"] = .failed(code: 2, reason: "12:01 bad URL")
        holder.validations["its agent's validate-all"] = .failed(code: 2, reason: "12:02 ctlb bad URL")
        job.nodes = ["ctlb"]
        #expect(result == "ok")
        holder.validations["its agent's validate-all"] = .failed(code: 2, reason: "no log")
        #expect(result == "doubt: its agent's validate-all fails: 12:01 bad URL; it fails otherwise on a")
        holder.validations["its agent's validate-all"] = .unclear("busy")
        #expect(result.hasPrefix("doubt"))
        holder.validations["its agent's validate-all"] = .passed
        #expect(result == "missing: its agent's validate-all fails: 12:01 bad URL; it passes on a")
        job.earlier = Provisions(of: [agent("IPaddr2", ["ip": "192.0.2.1"]), agent("Filesystem")])
        #expect(result.hasPrefix("missing"))
        job.earlier = Provisions(of: [agent("LVM-activate")])
        #expect(result.hasPrefix("doubt"))
        job.earlier = Provisions()
        own.validations["its agent's validate-all"] = .failed(code: 1, reason: "cannot open /run/nginx/nginx.pid")
        #expect(result.hasPrefix("doubt"))
    }

    @Test
    mutating func `A file counts if the standby's own configuration names it`() {
        var file = StartObservation.File(.file)
        file.namedAs = "/etc/ssl/a.pem"
        holder.files["/etc/ssl/a.pem"] = file
        named = ["/etc/ssl/b.pem"]
        #expect(result == "ok")
        named = ["/etc/ssl/a.pem"]
        job.earlier = Provisions(of: [agent("LVM-activate")])
        #expect(result == "missing: there is no file /etc/ssl/a.pem, as there is on a")
        holder.files["/etc/ssl/a.pem"]?.isInput = false
        #expect(result.hasPrefix("doubt"))
        holder.files["/etc/ssl/a.pem"]?.fingerprint = 1
        file.fingerprint = 2
        own.files["/etc/ssl/a.pem"] = file
        #expect(result == "doubt: /etc/ssl/a.pem differs from that on a")
    }

    @Test
    mutating func `A failure on both nodes is a doubt once the holder's files have changed`() {
        own.validations["the configuration test of nginx"] = .failed(code: 1, reason: "unknown directive")
        own.validations["its agent's validate-all"] = .failed(code: 1, reason: "bad URL")
        holder.validations = own.validations
        var file = StartObservation.File(.file)
        file.fingerprint = 1
        (own.files["/etc/a.conf"], holder.files["/etc/a.conf"]) = (file, file)
        #expect(result == "ok")
        holder.files["/etc/a.conf"]?.isChanged = true
        #expect(result.hasPrefix("doubt") && result.contains("directive; it fails on a too, where /etc/a.conf"))
    }

    @Test
    mutating func `A kernel setting that differs is a doubt`() {
        (own.settings, holder.settings) = (["a.b": "1", "c": "1024", "d": "1"], ["a.b": "1", "c": "80"])
        #expect(result == "doubt: c is 1024, but 80 on a")
    }

    @Test
    mutating func `An included file may have another name`() {
        var file = StartObservation.File(.file)
        (file.namedAs, file.fingerprint, named) = ("/etc/web/*", 1, ["/etc/web/*"])
        holder.files["/etc/web/a"] = file
        #expect(result.hasPrefix("missing"))
        own.files["/etc/web/b"] = file
        #expect(result == "ok")
        own.files["/etc/web/b"]?.fingerprint = 2
        #expect(result == "doubt: there is no file /etc/web/a, as there is on a")
        own.files["/etc/web/a"] = file
        #expect(result == "doubt: it has /etc/web/b, unlike a")
    }

    @Test
    mutating func `Owners count where the service depends on them`() {
        var directory = StartObservation.File(.directory)
        directory.access = .init(owner: "app", group: "app", mode: 0o755)
        (directory.entries, directory.isChanged) = (["data"], true)
        (own.files["/srv/app"], holder.files["/srv/app"]) = (directory, directory)
        own.files["/srv/app"]?.access = .init(owner: "root", group: "root", mode: 0o755)
        #expect(result == "ok")
        holder.files["/srv/app"]?.isOwnedByService = true
        #expect(result == "doubt: /srv/app is root:root 755, but app:app 755 on a")
        job.resource.kind = .process(.init(command: ["/bin/app"], user: "app"))
        #expect(result.hasPrefix("missing"))
        own.files["/srv/app"] = directory
        own.files["/srv/app"]?.foreignEntries = ["data"]
        #expect(result == "doubt: /srv/app/data has another owner than on a")
        own.files["/srv/app"] = directory
        (own.groups, holder.groups) = (["app": ["app", "adm"]], ["app": ["app", "ssl-cert"]])
        #expect(result == "doubt: user app is not in the group ssl-cert, as on a")
        own.files["/etc/key"] = StartObservation.File(.file)
        own.files["/etc/key"]?.access = .init(owner: "root", group: "ssl-cert", mode: 0o640)
        #expect(result.hasPrefix("missing: user app is not in the group"))
        own.groups = holder.groups
        (own.userIDs, holder.userIDs) = (["app": 998], ["app": 999])
        #expect(result == "ok")
        job.earlier = Provisions(of: [agent("Filesystem", ["directory": "/srv/data"])])
        #expect(result.hasPrefix("doubt: user app has the ID 998, but 999 on a"))
    }

    @Test
    mutating func `Libraries, modules, certificates and free space are compared`() {
        var file = StartObservation.File(.file)
        (file.missingLibraries, file.isExpired, file.entries) = (["libown.so"], false, ["a.py"])
        (file.needsEntries, file.isInput) = (true, false)
        holder.files["/x"] = file
        func verdict(_ change: (inout StartObservation.File) -> Void) -> String {
            own.files["/x"] = file
            change(&own.files["/x", default: file])
            return result
        }
        #expect(verdict { _ in } == "ok")
        #expect(verdict { $0.missingLibraries.insert("libz.so") }.hasPrefix("missing: /x lacks the library libz.so"))
        #expect(verdict { $0.isExpired = true }.hasPrefix("missing: the certificate /x has expired"))
        #expect(verdict { $0.entries = ["b.py"] }.hasPrefix("doubt: there is no /x/a.py"))
        #expect(verdict { $0.isUnwritable = true }.hasPrefix("doubt: the file system of /x is full"))
    }

    @Test
    mutating func `A device is missing unless an earlier resource may bring it`() {
        holder.files["/dev/sdb"] = StartObservation.File(.device)
        job.earlier = Provisions(of: [agent("Filesystem", ["directory": "/srv"])])
        #expect(result == "missing: there is no device /dev/sdb, as there is on a")
        job.earlier = Provisions(of: [agent("iscsi")])
        #expect(result.hasPrefix("doubt"))
    }

    @Test
    mutating func `An empty mount point is missing its disk`() {
        var directory = StartObservation.File(.directory)
        holder.files["/srv/www"] = directory
        directory.isEmpty = true
        own.files["/srv/www"] = directory
        #expect(result == "doubt: /srv/www is empty, unlike on a")
        holder.files["/srv/www"]?.isOnSharedDisk = true
        #expect(result.hasPrefix("missing"))
    }

    @Test
    mutating func `The service's users are needed, and other system users are doubts`() {
        holder.systemUsers = ["ftp"]
        #expect(result == "doubt: there is no system user ftp, as there is on a")
        holder.users = ["www"]
        #expect(result == "missing: there is no user www, as there is on a")
        (own.users, own.systemUsers) = (["www"], ["ftp"])
        #expect(result == "ok")
    }

    @Test
    mutating func `Clients need a route, the reverse-path filter's consent and an open port`() throws {
        let (client, gateway) = (try #require(IPAddress("172.16.5.5")), try #require(IPAddress("192.0.2.254")))
        holder.network = .init(interface: "eth0", mtu: 1500, address: try #require(IPAddress("192.0.2.1")))
        own.network = .init(interface: "eth0", mtu: 1500, address: try #require(IPAddress("192.0.2.2")))
        holder.network?.routes[client] = .init(exists: true, gateway: gateway)
        own.network?.routes[client] = .init(exists: true, gateway: client, isAccepted: false)
        #expect(result == "missing: rp_filter on eth0 would drop the packets of 172.16.5.5, a client of a")
        own.network?.routes[client] = .init(exists: false)
        job.neighbours = Provisions(of: [agent("Route", ["destination": "10.0.0.0/8"])])
        #expect(result == "missing: there is no route to 172.16.5.5, a client of a")
        job.neighbours = Provisions(of: [agent("Route", ["destination": "default"])])
        #expect(result == "ok")
        holder.network?.defaultRoute = .init(exists: true, gateway: gateway)
        own.network?.defaultRoute = .init(exists: false)
        #expect(result == "ok")
        job.neighbours = Provisions()
        holder.network?.routes = [:]
        #expect(result == "doubt: there is no route to the hosts behind the default route of a")
        own.network?.defaultRoute = .init(exists: true, gateway: gateway, isAccepted: false)
        #expect(result.hasPrefix("doubt: rp_filter on eth0 would drop"))
        own.network?.defaultRoute = holder.network?.defaultRoute
        holder.network?.silentPorts = [22, 443]
        own.network?.silentPorts = [22]
        #expect(result == "missing: its firewall drops TCP port 443 at 192.0.2.2, unlike that of a")
        own.network?.hasAddressRule = true
        #expect(result.hasPrefix("doubt: its firewall drops"))
        own.network?.silentPorts = [22, 443]
        #expect(result == "ok")
        own.network?.resetPorts = [80]
        #expect(result == "doubt: a rule of its firewall may reject TCP port 80 with a reset")
    }

    @Test(
        arguments: [(100_000, nil), (86_000, nil), (144_000, nil), (-400_000, "ahead of"), (146_000, "behind")]
            as [(Int64, String?)]
    )
    mutating func `The wait for the holder is no difference of the clocks`(time: Int64, relation: String?) {
        holder.wallClock = time
        let findings = HostDifferences.findings(own, holder, of: "a", window: 100_000...130_000)
        #expect(findings.map(\.message) == [relation].compactMap { $0.map { "its clock is \($0) that of a" } })
    }
}
