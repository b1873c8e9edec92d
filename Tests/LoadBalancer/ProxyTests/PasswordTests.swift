import ClusterModel
import FoundationEssentials
import LoadBalancerModel
import Primitives
import ProxyControl
import RuleLanguage
import Testing

/// The hashes that validation accepts are those with which a user can log in.
@Suite
struct PasswordTests {
    private func statuses(hashes: [String], passwords: [String]) throws -> [Int] {
        let (proxy, endpoint) = (try TestProxy(threads: 1), try TestNet.freeEndpoint())
        proxy.origins = [try Origin("s1")]
        var planned = PlannedListener(.test(endpoint, proxy.origins))
        planned.listener.rules = ListenerRules()
        planned.listener.rules?.httpRequest = ["auth unless { http_auth(staff) }"]
        let users = hashes.enumerated().map { UserList.User(name: "u\($0)", password: Secret($1), isHashed: true) }
        planned.userLists = [UserList(name: "staff", users: users)]
        try proxy.apply([planned])
        defer { withExtendedLifetime(proxy) {} }
        return try passwords.enumerated().map { index, password in
            let credentials = Data("u\(index):\(password)".utf8).base64EncodedString()
            return try TestClient(endpoint).get("/", "Authorization: Basic \(credentials)\r\n").status
        }
    }

    @Test
    func `The default hash of htpasswd is verified for passwords of every length`() throws {
        let passwords = ["a", "plum", "pässwörd", "0123456789abcdef", String(repeating: "long ", count: 20)]
        let hashes = try TestAuthority.run("/usr/bin/openssl", ["passwd", "-apr1"] + passwords).split(separator: "\n")
            .map(String.init)
        #expect(hashes.count == passwords.count && hashes.allSatisfy { PasswordHash.fault(of: $0) == nil })
        #expect(try statuses(hashes: hashes, passwords: passwords) == [200, 200, 200, 200, 200])
        #expect(try statuses(hashes: hashes, passwords: ["", "plun"]) == [401, 401])
    }

    @Test
    func `Every method of libxcrypt passes validation and logs in`() throws {
        let settings = [
            "ab", "_J9..salt", "$1$salt", "$3$", "$5$salt", "$5$rounds=1000$s+lt", "$6$", "$6$rounds=2000$salt",
            "$2a$04$abcdefghijklmnopqrstuu", "$2b$04$abcdefghijklmnopqrstuu", "$2y$04$abcdefghijklmnopqrstuu",
            "$y$j75$saltsalt", "$gy$j75$saltsalt", "$7$6/..../....salt", "$sha1$10$salt", "$md5$salt$",
            "$md5,rounds=9$salt",
        ]
        let script = #"print crypt("plum", $_), "\n" for @ARGV"#
        let hashes = try TestAuthority.run("/usr/bin/perl", ["-e", script] + settings).split(separator: "\n")
            .map(String.init)
        #expect(hashes.filter { PasswordHash.fault(of: $0) != nil } == [])
        #expect(try statuses(hashes: hashes, passwords: hashes.map { _ in "plum" }) == settings.map { _ in 200 })
    }
}
