import Foundation
import Lab
import Processes
import TestSupport
import Testing

private let kollaFile = Checkout.shared + "/data/haproxy/real-configs/kolla-ansible-3node-tls.cfg"

extension IntegrationTests {
    @Suite(.serialized, .lab("itmigrate"))
    struct MigrationTests {
        @Test
        func `A site's files are imported and applied, and serve over TLS through the virtual IPs`() throws {
            let file = Checkout.root + "/Tests/Corpus/haproxy/control-plane.cfg"
            try Migration(haproxy: String(contentsOfFile: file, encoding: .utf8)).run()
        }
    }

    @Suite(
        .serialized,
        .enabled(if: FileManager.default.fileExists(atPath: kollaFile), "needs ../shared/data/haproxy/real-configs"),
        .lab("itkolla")
    )
    struct KollaMigrationTests {
        @Test
        func `Kolla's files are imported and applied, and serve over TLS through the virtual IPs`() throws {
            var text = try String(contentsOfFile: kollaFile, encoding: .utf8)
            for (old, new) in [
                ("192.0.2.10", "10.99.0.30"), ("203.0.113.10", "10.99.0.31"), ("192.0.2.", "10.99.0."), ("ctl0", "ctl"),
                ("/etc/ssl/certs", "/etc/haproxy/certificates"),
            ] { text = text.replacing(old, with: new) }
            try Migration(haproxy: text).run()
        }
    }
}

/// From a haproxy.cfg with the lab's addresses and a keepalived.conf for each host to a cluster that serves.
private struct Migration {
    let haproxy: String

    private static let hosts = ["ctl1", "ctl2", "ctl3"]

    /// Answers with its host's name and the forwarding headers that it received.
    private static let keystone = """
        import http.server, os, ssl, sys
        class Handler(http.server.BaseHTTPRequestHandler):
            def do_GET(self):
                seen = [','.join(self.headers.get_all('X-Forwarded-' + name, [])) for name in ('Proto', 'For')]
                body = ' '.join([os.uname().nodename] + seen).encode()
                self.send_response(200)
                self.send_header('Content-Length', str(len(body)))
                self.end_headers()
                self.wfile.write(body)
        server = http.server.ThreadingHTTPServer((sys.argv[1], 5000), Handler)
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        context.load_cert_chain('/etc/haproxy/certificates/haproxy.pem')
        server.socket = context.wrap_socket(server.socket, server_side=True)
        server.serve_forever()
        """

    func run() throws {
        let cluster = try TestCluster.current()
        try startServers(cluster)
        try writeInputs(cluster)
        let files = ["haproxy.cfg", "k1", "k2", "k3"].map { "/etc/haproxy/" + $0 }
        let command = ["haven", "import", "-o", "/run/cluster.yaml", "--secrets", "/etc/haven/secrets"]
        let imported = try cluster.run("ctl1", command + files)
        let report = imported.errors.text
        #expect(!report.contains("to be corrected") && !report.contains("hunter2"), "\(report)")
        try cluster.haven("ctl1", "apply", "-f", "/run/cluster.yaml")
        // A node that is briefly unready is passed over, and with nopreempt it would never get the addresses.
        try cluster.haven("ctl1", "resource", "meta", "kolla", "resource-stickiness=1")
        try expectAddresses(on: "ctl3", cluster)
        var answers: Set<String> = []
        try cluster.wait("every server has answered") {
            let forged = ["--insecure", "--fail", "--header", "X-Forwarded-Proto: gopher"]
            if let answer = try cluster.fetch("https://10.99.0.30:5000/v3", forged) { answers.insert(answer) }
            return answers.count == 3
        }
        #expect(answers == Set(Self.hosts.map { "\($0) https 10.99.0.100" }))
        try expect("200 ", from: "https://10.99.0.30:5000/server-status", cluster)
        try expect("403 ", from: "https://10.99.0.31:5000/Server-Status", cluster)
        try expect("301 https://10.99.0.31/a?b", from: "http://10.99.0.31/a?b", cluster)
        let connect = "openssl s_client -tls1_2 -connect 10.99.0.30:5000 </dev/null"
        try cluster.shell("ctl1", "\(connect) -sess_out /run/session")
        try cluster.haven("ctl1", "node", "standby", "ctl3")
        try expectAddresses(on: "ctl2", cluster)
        try expect("200 ", from: "https://10.99.0.31:5000/v3", cluster)
        // kolla's own file turns tickets off.
        if try cluster.shell("ctl1", "cat /run/cluster.yaml").contains("no-tls-tickets") { return }
        try cluster.wait("the TLS session resumes on ctl2") {
            try cluster.shell("ctl1", "\(connect) -sess_in /run/session || true").contains("Reused, TLS")
        }
    }

    private func placement(_ cluster: TestCluster) throws -> String {
        try cluster.haven("ctl1", "why", "kolla-10.99.0.30")
    }

    private func expectAddresses(on host: String, _ cluster: TestCluster) throws {
        try cluster.wait("\(host) holds both addresses: \((try? placement(cluster)) ?? "")") {
            try ["10.99.0.30", "10.99.0.31"].allSatisfy { try cluster.owners(of: $0) == [host] }
        }
    }

    private func expect(_ answer: String, from url: String, _ cluster: TestCluster) throws {
        let options = ["--insecure", "--output", "/dev/null", "--write-out", "%{http_code} %{redirect_url}"]
        try cluster.wait("\(url) answers \(answer)") { try cluster.fetch(url, options) == answer }
    }

    private func startServers(_ cluster: TestCluster) throws {
        let pem = try cluster.shell(
            "ctl1",
            "openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=api.test -keyout - -out -"
        )
        for (index, host) in Self.hosts.enumerated() {
            let script = """
                mkdir -p /etc/haproxy/certificates; cd /etc/haproxy/certificates
                tee haproxy.pem haproxy-internal.pem | sed -n '/BEGIN CERT/,$p' >ca-certificates.crt
                """
            try cluster.shell(host, script, input: pem)
            let start = "setsid -f python3 /run/keystone.py 10.99.0.\(11 + index) >/dev/null 2>&1 </dev/null"
            try cluster.shell(host, "cat >/run/keystone.py; \(start)", input: Self.keystone)
        }
    }

    private func writeInputs(_ cluster: TestCluster) throws {
        try cluster.shell("ctl1", "cat >/etc/haproxy/haproxy.cfg", input: haproxy)
        for number in 1...3 {
            let keepalived = """
                vrrp_instance kolla {
                    state BACKUP
                    nopreempt
                    interface eth0
                    priority \(number)
                    unicast_src_ip 10.99.0.1\(number)
                    virtual_ipaddress {
                        10.99.0.30 dev eth0
                        10.99.0.31 dev eth0
                    }
                    authentication {
                        auth_pass hunter2
                    }
                }
                """
            try cluster.shell("ctl1", "cat >/etc/haproxy/k\(number)", input: keepalived)
        }
    }
}
