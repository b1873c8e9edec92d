import Bytes
import FoundationEssentials
import LinuxIO
import LoadBalancerModel
import Primitives
import ProxyControl
import Testing

/// OCSP responses from the openssl program, as its client sees them.
@Suite
struct StaplingTests {
    private let authority: TestAuthority
    private let proxy: TestProxy
    private let endpoint: Endpoint

    init() throws {
        authority = try TestAuthority()
        proxy = try TestProxy(threads: 1)
        endpoint = try TestNet.freeEndpoint()
    }

    @discardableResult
    private func shell(_ script: String) throws -> String {
        try TestAuthority.run("/bin/bash", ["-ec", "cd \(authority.path(""))\n\(script)"])
    }

    /// The certificate with its issuer and a response; `entry` begins its line in the CA's index.
    private func stapled(
        _ file: PlannedFile,
        entry: String = #"V\t490101000000Z\t"#,
        digest: String = "-sha1",
        options: String = "-rsigner ca.pem -rkey ca.key -ndays 1"
    ) throws -> PlannedFile {
        try shell(
            #"""
            printf '\#(entry)\t%s\tunknown\t/CN=a\n' "$(openssl x509 -in \#(file.path) -noout -serial | cut -d= -f2)" >index
            openssl ocsp -index index -CA ca.pem -issuer ca.pem \#(digest) -cert \#(file.path) -no_nonce -noverify \
                -respout response \#(options)
            """#
        )
        var result = PlannedFile(path: file.path, content: file.content.exposed + (try authority.own.content.exposed))
        result.staple = PlannedStaple(
            response: Hex.encode(try Data(contentsOf: URL(filePath: authority.path("response"))))
        )
        return result
    }

    /// In hexadecimal digits; the openssl program cannot date a response back.
    private func expiredResponse(for file: PlannedFile) throws -> String {
        let script = """
            import sys
            from datetime import datetime
            from cryptography.hazmat.primitives import hashes, serialization
            from cryptography.x509 import load_pem_x509_certificate, ocsp
            leaf, ca, key = (open(path, "rb").read() for path in sys.argv[1:])
            leaf, ca = load_pem_x509_certificate(leaf), load_pem_x509_certificate(ca)
            builder = ocsp.OCSPResponseBuilder().responder_id(ocsp.OCSPResponderEncoding.HASH, ca).add_response(
                leaf, ca, hashes.SHA1(), ocsp.OCSPCertStatus.GOOD, datetime(2020, 1, 1), datetime(2020, 1, 2), None, None)
            response = builder.sign(serialization.load_pem_private_key(key, None), hashes.SHA256())
            print(response.public_bytes(serialization.Encoding.DER).hex(), end="")
            """
        let paths = [file.path, authority.path("ca.pem"), authority.path("ca.key")]
        return try TestAuthority.run("/usr/bin/python3", ["-c", script] + paths)
    }

    /// Returns the status warnings.
    private func serve(_ files: PlannedFile..., after seconds: Int64 = 0) throws -> [String] {
        var planned = PlannedListener(.test(endpoint, []))
        planned.listener.tls = ListenerTLS(certificates: files.map(\.path))
        planned.tls = PlannedTLS(certificates: files)
        let result = try proxy.client.apply(proxy.plan([planned]), deadline: TestProxy.soon)
        #expect(result.faults == [])
        return try #require(result.staples).compactMap { $0.warning(at: Clock.wallMilliseconds() / 1000 + seconds) }
    }

    /// The certificate's status in the stapled response, or `none`.
    private func status(_ options: String = "") throws -> String {
        let text = try shell("openssl s_client -status -connect \(endpoint) \(options) </dev/null")
        if text.contains("OCSP response: no response sent") { return "none" }
        return ["good", "revoked"].first { text.contains("Cert Status: \($0)") } ?? text
    }

    @Test(arguments: ["-tls1_2", "-tls1_3"])
    func `Each certificate gets its own response, by name and by key type`(version: String) throws {
        let (a, b) = (try authority.certificate("a.test"), try authority.certificate("b.test"))
        let rsa = try shell(
            """
            openssl req -x509 -nodes -newkey rsa:2048 -subj /CN=b.test -CA ca.pem -CAkey ca.key -keyout k -out rsa.pem
            cat rsa.pem k
            """
        )
        let revoked = try stapled(
            PlannedFile(path: authority.path("rsa.pem"), content: rsa),
            entry: #"R\t490101000000Z\t250101000000Z"#
        )
        let warnings = try serve(a, stapled(b, digest: "-sha256"), revoked)
        #expect(warnings == ["the OCSP response in \(revoked.path).ocsp reports the certificate as revoked"])
        #expect(try status("\(version) -servername a.test") == "none")
        #expect(try status("\(version) -servername b.test") == "good")
        #expect(try status("\(version) -servername b.test -sigalgs rsa_pss_rsae_sha256") == "revoked")
    }

    @Test
    func `A renewed response is used, from a delegated responder too, and its expiry is reported`() throws {
        let file = try authority.certificate("a.test")
        #expect(try serve(file) == [] && status() == "none")
        try shell(
            """
            openssl req -x509 -nodes -newkey ec -pkeyopt ec_paramgen_curve:P-256 -subj /CN=responder \
                -CA ca.pem -CAkey ca.key -addext extendedKeyUsage=OCSPSigning -keyout r.key -out r.pem
            """
        )
        var renewed = try stapled(file, options: "-rsigner r.pem -rkey r.key -ndays 1")
        renewed.content = file.content
        #expect(try serve(renewed).first?.contains(".issuer file") == true)
        renewed.staple?.issuer = try authority.own.content.exposed
        #expect(try serve(renewed) == [] && status() == "good")
        #expect(try serve(renewed, after: 86_401).first?.hasSuffix("is not stapled: it has expired") == true)
    }

    @Test
    func `A response that clients would reject is not stapled, and the listener serves without it`() throws {
        let (file, other) = (try authority.certificate("a.test"), try authority.certificate("b.test"))
        let good = try stapled(file)
        func with(_ response: String?) -> PlannedFile {
            var changed = good
            changed.staple?.response = response ?? ""
            return changed
        }
        let cases: [(PlannedFile, String)] = [
            (with(try stapled(other).staple?.response), "it is for another certificate"),
            (try stapled(file, options: "-rsigner \(other.path) -ndays 1"), "not signed by the certificate's issuer"),
            (try stapled(file, options: "-rsigner ca.pem -rkey ca.key"), "it has no nextUpdate time"),
            (with(try expiredResponse(for: file)), "it has expired"),
            (with("30030a0103"), "an error message of the responder"), (with(""), "in DER format"),
            (with(good.staple.map { String($0.response.dropLast(2)) }), "in DER format"),
        ]
        for (planned, reason) in cases {
            let warnings = try serve(planned)
            #expect(warnings.count == 1 && warnings[0].hasSuffix(reason), "\(reason): \(warnings)")
            #expect(try status() == "none", "\(reason)")
        }
    }
}
