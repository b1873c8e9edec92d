import Alerting
import CLinux
import ClusterModel
import Foundation
import LinuxIO
import LoadBalancerModel
import Primitives
import Testing

@testable import HavenCommands

@Suite
struct FormerUnitTests {
    private static let stock: String = """
        [Service]
        ExecStartPre=/usr/sbin/haproxy -f $CONFIG -c -q
        ExecStart=/usr/sbin/haproxy -Ws -f $CONFIG
        ExecReload=/usr/sbin/haproxy -f $CONFIG -c -q
        ExecReload=/bin/kill -USR2 $MAINPID
        """

    private func commands(_ dropIn: String) -> UnitCommands {
        UnitCommands([Self.stock, "[Service]\n" + dropIn], of: .haproxy)
    }

    private func service(_ program: FormerProgram) -> FormerService {
        FormerService(program: program, unit: "\(program.rawValue).service", wasRunning: true, wasEnabled: true)
    }

    @Test
    func `The stand-in runs the site's commands in their order`() {
        let site = commands(
            "ExecStartPre = -/opt/build \\\n# comment\n  %i\nExecReload=\nExecReload=/opt/build\n"
                + "ExecReload=/bin/kill -USR2 $MAINPID\nExecReload=/opt/after\nExecStartPost=/opt/post"
        )
        let expected = [
            "ExecStartPre=", "ExecStartPre=-/opt/build  %i", "ExecStart=", "ExecStart=S", "ExecReload=",
            "ExecReload=/opt/build", "ExecReload=R", "ExecReload=/opt/after", "ExecStop=", "ExecStopPost=",
            "ExecStopPost=P",
        ]
        #expect(site.settings(start: "S", reload: "R", stop: "P", keepsCommands: true) == expected)
        #expect(site.losses(keepsCommands: true) == [] && commands("").losses(keepsCommands: false) == [])
    }

    @Test(arguments: [
        ("ExecStopPost=/opt/flush --token secret", "ExecStopPost=/opt/flush"),
        ("ExecReload=\nExecReload=/opt/reload", "ExecReload=/opt/reload"),
        ("ExecStart=\nExecStart=/opt/wrapper", "ExecStart=/opt/wrapper"),
        ("ExecStartPost=/bin/sh -c 'renice -1 $MAINPID'", "ExecStartPost=/bin/sh"),
    ])
    func `A command that cannot run any more is a loss`(dropIn: String, loss: String) {
        #expect(commands(dropIn).losses(keepsCommands: true) == [loss])
        #expect(
            !commands(dropIn).settings(start: "S", reload: "R", stop: "P", keepsCommands: true).joined().contains("/")
        )
    }

    @Test
    func `Pacemaker's unit loses its ties, and keepalived's keeps them`() {
        let unit = UnitSurvey(
            commands: UnitCommands(["[Service]\nExecStartPre=/bin/sleep 5\nExecStartPre=/opt/pre"], of: .pacemaker),
            needed: ["corosync.service", "iscsid.service", "sysinit.target"],
            dependents: ["bound.service", "corosync-qdevice.service", "web.service"],
            bound: ["bound.service"]
        )
        let (losses, warnings) = unit.effects(on: service(.pacemaker))
        #expect(
            losses.count == 3 && zip(losses, ["/opt/pre", "iscsid", "bound.service"]).allSatisfy { $0.contains($1) }
        )
        #expect(warnings.map { $0.prefix(11) } == ["web.service"])
        #expect(unit.effects(on: service(.keepalived)).losses == [])
    }

    @Test
    func `An undo starts the dependents that ran`() {
        var corosync = service(.corosync)
        corosync.dependents = ["corosync-qdevice.service", "web.service"]
        var journal = TakeoverJournal(name: "c", nodes: [], localNode: "n1", services: ["n1": [corosync]])
        (journal.begun, journal.isUndoing) = ([.setUp, .adopt], true)
        #expect(corosync.helpers.map(\.unit) == ["corosync-qdevice.service"])
        #expect(journal.steps.suffix(2) == [.startDependents, .removeHaven])
    }

    @Test(arguments: [
        ("authenticator = standalone", "", true), ("authenticator = webroot", "", false),
        ("authenticator = standalone\nhttp01_port = 8888", "", false),
        ("authenticator = standalone", "http-01-port = 8888", false),
        ("authenticator = standalone\nhttp01_address = 127.0.0.1", "", false),
        ("authenticator = standalone\r\nhttp01_address = 192.0.2.30\r", "", true),
        ("authenticator = standalone\nautorenew = False", "", false),
    ])
    func `A renewal that needs a listener's port is a loss`(settings: String, global: String, isLost: Bool) throws {
        let cluster = CommandLineHarness()
        #expect(cluster.run("lb listener create web bind=192.0.2.30:80 --force").code == 0)
        let host = HostAccess(
            files: [
                "/etc/letsencrypt/renewal/a.conf": Array("[renewalparams]\n\(settings)\n".utf8),
                "/etc/letsencrypt/cli.ini": Array(global.utf8),
            ],
            directories: ["/etc/letsencrypt/renewal": ["a.conf"]]
        )
        let losses = CertbotRenewal.all(on: host).compactMap { $0.loss(beside: cluster.configuration.listeners) }
        #expect(losses.count == (isLost ? 1 : 0))
    }

    @Test
    func `A curl without SMTP cannot send mail`() {
        #expect(MailRequest.fault(ofCurl: "curl 7.76.1\nProtocols: file http https smtp smtps\nFeatures: SSL\n") == nil)
        #expect(MailRequest.fault(ofCurl: "curl 7.76.1\nProtocols: file ftp http\n")?.contains("SMTP") == true)
        #expect(MailRequest.fault(ofCurl: nil)?.contains("install") == true)
    }

    @Test
    func `Mail gets the host's full name unless the file sets one`() throws {
        let text =
            "global_defs {\nsmtp_server relay\nsmtp_alert\nsmtp_helo_name own\nnotification_email {\na@b.org\n}\n}\n"
            + "vrrp_instance v {\ninterface eth0\nvirtual_ipaddress {\n192.0.2.30\n}\n}\n"
        let survey = NodeSurvey(fullName: "n1.example.org", keepalivedInput: "/k", files: ["/k": Array(text.utf8)])
        let alert = try SiteImport(["n1": survey], local: "n1") { _ in nil }.configuration.alerts?.first
        #expect(alert?.settings.options == ["server": "relay", "helo": "own", "from": "root@n1.example.org"])
    }

    @Test
    func `A relay on a closed port is reported`() {
        var alert = Alert(name: "mail", path: MailAlert.path)
        alert.settings.options = ["server": "127.0.0.1:0"]
        let refusal = RelayProbe.refusal(of: alert, from: "n1", HostAccess(files: [:], directories: [:]))
        #expect(refusal?.hasPrefix("cannot reach 127.0.0.1:0") == true)
    }

    @Test(arguments: ["250 ok", "504 need a full name"])
    func `The relay's answer to a recipient is known without a mail`(answer: String) throws {
        let loopback = try #require(IPAddress("127.0.0.1"))
        let listener = try StreamSocket.listen(on: Endpoint(address: loopback, port: 0), .init()).release()
        var (name, length) = (sockaddr_in(), socklen_t(MemoryLayout<sockaddr_in>.size))
        _ = withUnsafeMutableBytes(of: &name) {
            getsockname(listener, $0.baseAddress?.assumingMemoryBound(to: sockaddr.self), &length)
        }
        Thread {
            defer { close(listener) }
            var waiting = pollfd(fd: listener, events: Int16(POLLIN), revents: 0)
            guard poll(&waiting, 1, 60_000) > 0 else { return }
            let client = FileHandle(fileDescriptor: accept(listener, nil, nil), closeOnDealloc: true)
            for reply in ["220 relay", "250-relay\r\n250 SIZE", "250 ok", answer] {
                client.write(Data("\(reply)\r\n".utf8))
                if client.availableData.isEmpty { return }
            }
        }.start()
        var alert = Alert(name: "mail", path: MailAlert.path)
        let server = "127.0.0.1:\(UInt16(bigEndian: name.sin_port))"
        (alert.settings.options, alert.recipients) = (["server": server], [AlertRecipient(name: "r", value: "a@b.org")])
        let refusal = RelayProbe.refusal(of: alert, from: "n1", HostAccess(files: [:], directories: [:]))
        #expect(refusal == (answer.hasPrefix("2") ? nil : "\(server) refuses RCPT TO:<a@b.org>: \(answer)"))
    }
}
