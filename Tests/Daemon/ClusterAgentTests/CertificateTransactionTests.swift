import AdminAPI
import LinuxIO
import Primitives
import ReplicatedState
import RuntimeAPI
import TestSupport
import Testing

@testable import ClusterAgent

@Suite
struct CertificateTransactionTests {
    private var transactions = CertificateTransactions()
    private var stored = StoredCertificate(
        path: "/a.pem",
        chain: SampleCertificates.pem("first.crt"),
        key: Secret(SampleCertificates.pem("first.key"))
    )

    /// The replies on one connection.
    private mutating func send(_ text: String, inDays days: Int64 = 0) -> String {
        var session = RuntimeSession()
        session.receive(text.utf8)
        session.receive([])
        var replies = ""
        while case .run(let command) = session.next() {
            if case .reply(let text) = command { replies += text }
            guard case .certificate(let command) = command else { continue }
            let now = Clock.wallMilliseconds() / 1000 + days * 86_400
            switch transactions.run(command, known: [CertificateView(stored, usedBy: ["web"])], now: now) {
            case .reply(let text): replies += text
            case .commit(let new):
                stored = new
                transactions.finish(new)
            }
        }
        return replies
    }

    private func set(_ files: String, at path: String = "/a.pem") -> String {
        "set ssl cert \(path) <<\n\(SampleCertificates.pem(files))\n"
    }

    @Test
    mutating func `A renewal takes three connections, as in kolla`() {
        #expect(send(set("second.crt issuer.crt second.key")) == "Transaction created for certificate /a.pem!")
        #expect(send("show ssl cert\n") == "# transaction\n*/a.pem\n# filename\n/a.pem")
        #expect(send("show ssl cert */a.pem\n").contains(/SHA1 FingerPrint: [0-9A-F]{40}\nSubject: .CN=second/))
        #expect(send("show ssl cert /a.pem\n").contains("Subject: /CN=first"))
        #expect(send("commit ssl cert /a.pem\n") == "")
        #expect(stored.chain == SampleCertificates.pem("second.crt issuer.crt"))
        #expect(send("abort ssl cert /a.pem\n") == "No ongoing transaction!")
    }

    @Test
    mutating func `Certificate and key can be set separately, and must match at the commit`() {
        let commit = "commit ssl cert /a.pem\n"
        _ = send(set("reissued.crt") + commit)
        #expect(stored.chain == SampleCertificates.pem("reissued.crt"))
        #expect(send(set("second.crt") + commit).contains("does not match"))
        _ = send(set("second.key", at: "/a.pem.key") + commit)
        #expect(stored.key.exposed == SampleCertificates.pem("second.key"))
    }

    @Test
    mutating func `Bad input opens no transaction`() {
        let good = set("lasting.crt issuer.crt lasting.key")
        #expect(send(good, inDays: 91).contains("the certificate /CN=lasting expired on"))
        #expect(send(good, inDays: 10).contains("the chain's certificate /CN=issuer expired on"))
        #expect(send(good, inDays: -1).contains("is not valid before"))
        #expect(send(String(good.dropLast())).contains("must end with an empty line"))
        #expect(send(set("first.crt first.key", at: "/b.pem")).contains("not referenced"))
        #expect(send(set(String(repeating: "first.crt ", count: 200))).contains("payload is longer"))
        #expect(send("show ssl cert\n") == "# filename\n/a.pem")
    }
}
