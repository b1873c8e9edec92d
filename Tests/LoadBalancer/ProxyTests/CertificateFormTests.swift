import Certificates
import FoundationEssentials
import LinuxIO
import LoadBalancerModel
import Primitives
import ProxyControl
import Testing

/// Certificate files as people have them, and the choice among key types.
@Suite
struct CertificateFormTests {
    private let authority: TestAuthority
    private let proxy: TestProxy
    private let endpoint: Endpoint

    init() throws {
        authority = try TestAuthority()
        (proxy, _, endpoint) = try TestProxy.withOrigin(threads: 1)
    }

    /// Runs a script in the CA's folder, in which `new NAME ISSUER DAYS OPTION…` makes NAME.crt and NAME.key.
    @discardableResult
    private func shell(_ script: String) throws -> String {
        let new = """
            cd \(authority.path("")); EC='-newkey ec -pkeyopt ec_paramgen_curve:P-256'; ln -sf ca.pem ca.crt
            new() { n=$1 i=$2 d=$3; shift 3
                openssl req -x509 -nodes -subj /CN=$n -CA $i.crt -CAkey $i.key -days $d -keyout $n.key -out $n.crt "$@"; }
            """
        return try TestAuthority.run("/bin/bash", ["-ec", "\(new)\n\(script)"])
    }

    private func file(_ name: String) throws -> PlannedFile {
        let bytes = try Data(contentsOf: URL(filePath: authority.path(name)))
        return PlannedFile(path: "/\(name)", content: PEMText.decode(Array(bytes)))
    }

    private func rsa(_ name: String, for names: String) throws -> PlannedFile {
        try shell(
            """
            [ -e rsa ] || openssl genrsa -out rsa 2048
            new \(name) ca 2 -key rsa -addext 'subjectAltName=\(names)'; cat \(name).crt rsa > \(name).pem
            """
        )
        return try file("\(name).pem")
    }

    @discardableResult
    private func serve(
        _ files: [PlannedFile],
        _ change: (inout PlannedListener) -> Void = { _ in }
    ) throws -> PlanResult {
        var planned = PlannedListener(.test(endpoint, proxy.origins))
        planned.listener.tls = ListenerTLS(certificates: files.map(\.path))
        planned.tls = PlannedTLS(certificates: files)
        change(&planned)
        return try proxy.client.apply(proxy.plan([planned]), deadline: TestProxy.soon)
    }

    private func handshake(_ words: String) throws -> String {
        try shell("openssl s_client -connect \(endpoint) -CAfile ca.pem \(words) </dev/null 2>&1 || true")
    }

    private func shown(_ words: String) throws -> String? {
        try handshake(words).split(separator: "\n").first { $0.hasPrefix("subject=") }?.split { " =".contains($0) }.last
            .map(String.init)
    }

    @Test
    func `Blocks may come in any order, among other blocks and text`() throws {
        try shell("new upper ca 2 $EC; new lower upper 2 $EC; new leaf lower 2 $EC")
        let plain = "cat leaf.crt lower.crt upper.crt leaf.key"
        let forms = [
            "cat leaf.key upper.crt lower.crt leaf.crt", "cat leaf.crt leaf.key leaf.crt upper.crt lower.crt",
            "openssl ecparam -name P-256; openssl ec -in leaf.key; cat lower.crt leaf.crt upper.crt",
            "openssl genpkey -genparam -algorithm DH -pkeyopt group:ffdhe2048; \(plain)",
            #"for f in leaf.{key,crt} {lower,upper}.crt; do printf 'friendlyName: Z\xfcrich\n'; cat $f; done"#,
            #"for f in leaf.{key,crt} {lower,upper}.crt; do printf '\xef\xbb\xbf'; sed 's/$/\r/' $f; done"#,
            #"for f in leaf.{key,crt} {lower,upper}.crt; do printf %s "$(cat $f)"; done"#,
            "\(plain) | sed 's/^/    /'", "\(plain) | tr '\\n' '\\r'", "\(plain) | iconv -t UTF-16",
            "openssl x509 -in leaf.crt -text -trustout; cat lower.crt upper.crt leaf.key",
        ]
        for (index, form) in forms.enumerated() {
            try shell("(\(form)) > \(index).pem")
            #expect(try serve([file("\(index).pem")]).faults == [], "\(form)")
            let text = try handshake("")
            #expect(text.contains("Verification: OK") && text.contains(" 1 s:CN = lower"), "\(form)")
            #expect(text.contains(" 2 s:CN = upper") && !text.contains(" 3 s:"), "\(form)")
        }
        try shell("cat leaf.crt upper.key > wrong.pem")
        #expect(try serve([file("wrong.pem")]).faults.first?.contains("the private key does not match") == true)
    }

    @Test
    func `Each client gets the key type that it supports, ECDSA first`() throws {
        let (onlyRSA, onlyEC) = ("-tls1_2 -cipher aRSA", "-tls1_2 -cipher aECDSA")
        try serve([
            rsa("rsa-a", for: "DNS:a.test"), authority.certificate("a.test", commonName: "ec-a"),
            authority.certificate("*.w.test", "*.e.test", commonName: "ec-w"), rsa("rsa-w", for: "DNS:*.w.test"),
            rsa("rsa-x", for: "DNS:x.e.test"),
        ])
        let cases: [(String, String?)] = [
            ("-servername a.test", "ec-a"), ("-servername a.test \(onlyRSA)", "rsa-a"),
            ("-servername a.test -sigalgs rsa_pss_rsae_sha256", "rsa-a"), ("-noservername \(onlyEC)", "ec-a"),
            ("-noservername \(onlyRSA)", "rsa-a"), ("-servername x.w.test \(onlyEC)", "ec-w"),
            ("-servername x.w.test \(onlyRSA)", "rsa-w"), ("-servername x.e.test \(onlyRSA)", "rsa-x"),
            ("-servername x.e.test \(onlyEC)", "ec-w"), ("-servername y.e.test \(onlyRSA)", nil),
        ]
        for (words, name) in cases { #expect(try shown(words) == name, "\(words)") }
        // A client that connects by address needs the certificate that has the address.
        try serve([rsa("rsa-ip", for: "DNS:a.test,IP:127.0.0.1"), authority.certificate("a.test")])
        #expect(try shown("-noservername") == "rsa-ip")
    }

    @Test
    func `Another key type is no way around the client verification of a name`() throws {
        var strict = PlannedCertificate(try rsa("strict", for: "DNS:admin.a.test"))
        strict.settings = ListenerTLS(certificates: ["/strict.pem"])
        strict.settings?.verify = .required
        strict.settings?.highestVersion = .tls12
        strict.authority = try authority.own
        try serve([authority.certificate("*.a.test")]) { $0.tls?.listed = [strict] }
        #expect(try shown("-servername admin.a.test -cert strict.pem") == "strict")
        #expect(try shown("-servername admin.a.test -tls1_2 -cipher aECDSA") == nil)
        #expect(try shown("-servername admin.a.test -tls1_3") == nil)
    }

    @Test
    func `The listener's cipher order, highest version and ALPN names apply`() throws {
        let files = [try rsa("a", for: "DNS:a.test")]
        let (small, large) = ("ECDHE-RSA-AES128-GCM-SHA256", "ECDHE-RSA-AES256-GCM-SHA384")
        for (prefersClient, cipher) in [(false, small), (true, large)] {
            try serve(files) {
                $0.listener.mode = .tcp
                $0.listener.tls?.protocols = ["h2"]
                $0.listener.tls?.ciphers = "\(small):\(large)"
                $0.listener.tls?.highestVersion = .tls12
                $0.listener.tls?.prefersClientCiphers = prefersClient
            }
            let text = try handshake("-alpn h2 -cipher \(large):\(small)")
            #expect(text.contains("Cipher is \(cipher)") && text.contains("ALPN protocol: h2"), "\(text)")
        }
    }

    @Test
    func `A server is reached with its own versions and ciphers, and verified by CA alone on request`() throws {
        let front = try TestNet.freeEndpoint()
        var back = PlannedListener(.test(endpoint, proxy.origins) { $0.name = "back" })
        back.tls = PlannedTLS(certificates: [try authority.certificate("back.test")])
        back.listener.tls = ListenerTLS(certificates: ["/back.pem"])
        back.listener.tls?.ciphers = "ECDHE+AES128"
        back.listener.tls?.cipherSuites = "TLS_AES_128_GCM_SHA256"
        func status(ca: PlannedFile? = nil, _ change: (inout ServerTLS) -> Void) throws -> Int {
            var settings = ServerTLS()
            settings.verifiesCAOnly = true
            change(&settings)
            var planned = PlannedListener(.test(front, []) { $0.retries = 0 })
            planned.listener.servers = [Server(name: "back", endpoint: endpoint)]
            planned.listener.servers[0].tls = settings
            planned.serverTLS = ["back": PlannedServerTLS(authority: try ca ?? authority.own)]
            try proxy.apply([planned, back])
            return try TestClient(front).get("/").status
        }
        #expect(try status { $0.serverName = "other.test" } == 200)
        #expect(try status(ca: TestAuthority().own) { _ in } == 503)
        #expect(try status { $0.verifiedHost = "other.test" } == 503)
        #expect(try status { $0.cipherSuites = "TLS_AES_256_GCM_SHA384" } == 503)
        #expect(try status { ($0.highestVersion, $0.cipherSuites) = (.tls12, "TLS_AES_256_GCM_SHA384") } == 200)
        #expect(try status { ($0.highestVersion, $0.ciphers) = (.tls12, "ECDHE+AES256") } == 503)
        back.listener.tls?.highestVersion = .tls12
        #expect(try status { $0.hasNoTickets = true } == 200)
        #expect(try status { $0.lowestVersion = .tls13 } == 503)
    }

    @Test
    func `The certificates in use are reported with the first expiry of each file`() throws {
        try shell(
            """
            new issuer ca 10 $EC; new long issuer 400 $EC; cat long.crt issuer.crt long.key > long.pem
            new client ca 20 $EC; cat client.crt client.key > client.pem; new spare ca 90 $EC; cat spare.* > spare.pem
            """
        )
        var files = try [file("long.pem"), file("spare.pem")]
        let server = try PlannedServerTLS(authority: authority.own, certificate: file("client.pem"))
        func warnings() throws -> [String] {
            let result = try serve(files) {
                $0.listener.servers[0].tls = ServerTLS()
                $0.listener.servers[0].tls?.verifiesCAOnly = true
                $0.serverTLS = ["s1": server]
            }
            let now = Clock.wallMilliseconds() / 1000
            return (result.expiries ?? []).filter { $0.warning(at: now) != nil }.map(\.commonName)
        }
        #expect(try warnings() == ["Test authority", "issuer", "client"])
        // The previous certificates stay in use while a file is broken.
        files[0].content = Secret("half")
        #expect(try warnings() == ["Test authority", "issuer", "client"])
        files.removeFirst()
        #expect(try warnings() == ["Test authority", "client"])
        files[0].isStored = true
        #expect(try serve(files).expiries?.last?.remedy.contains("haven lb cert load") == true)
    }

    @Test
    func `The warning starts 30 days before the expiry`() {
        let end: Int64 = 1_799_200_800
        let expiry = CertificateExpiry(path: "/a.pem", commonName: "a.test", notAfter: end)
        let start = "the certificate \"a.test\" in /a.pem"
        #expect(expiry.warning(at: end - 30 * 86_400 - 1) == nil)
        #expect(expiry.warning(at: end - 30 * 86_400)?.hasPrefix("\(start) expires on 2027-01-06, in 30 days") == true)
        #expect(expiry.warning(at: end + 1)?.hasPrefix("\(start) expired on 2027-01-06") == true)
    }
}
