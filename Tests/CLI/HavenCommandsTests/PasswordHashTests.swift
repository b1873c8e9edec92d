import ClusterModel
import Primitives
import RuleLanguage
import Testing

/// Every path that takes a password hash refuses one that cannot be verified.
@Suite
struct PasswordHashTests {
    private static let good: String = "$apr1$differen$8QfMLQ2tXXqagQ4rZd5FF0"
    private static let bad: [String] = [
        "$6$Planted$8QfMLQ2tXXqagQ4rZd5FF0", "$argon2id$v=19$m=16,t=2,p=1$Planted$8QfMLQ2t",
        "{SHA}Planted5ph5Mm5Pz8Gg=",
        "$2y$03$Planted" + String(repeating: "a", count: 46), "$1$PlantedTooLong$8QfMLQ2tXXqagQ4rZd5FF0",
        "$5$rounds=10$Planted$" + String(repeating: "a", count: 43), "$apr1$Planted$8QfMLQ2tXXqagQ4rZd5FF0x",
    ]

    private let cluster: CommandLineHarness = CommandLineHarness()

    @Test(arguments: ["\(good)\n", "ann:\(good)\n\n"])
    func `The output of htpasswd is taken as a hash`(line: String) {
        cluster.files = ["-": line]
        #expect(cluster.run("lb user add staff ann").code == 0)
        let expected = UserList.User(name: "ann", password: Secret(Self.good), isHashed: true)
        #expect(cluster.configuration.userLists?.first?.users == [expected])
    }

    @Test(arguments: bad)
    func `Commands, cluster files and imports name the user, but not the hash`(hash: String) {
        cluster.files = [
            "-": hash + "\n", "/ann": hash + "\n",
            "c.yaml": "merge: true\nuserlists: [{name: staff, users: [{name: ann, password: \"@/ann\"}]}]",
            "h.cfg": "userlist staff\n user ann password '\(hash)'\nlisten web\n bind :80\n server s 10.0.0.1:80\n",
        ]
        let places = [
            "lb user add staff ann": "staff/ann", "apply -f c.yaml": "user \"ann\"", "import h.cfg": "h.cfg:2",
        ]
        for (command, place) in places {
            let result = cluster.run(command)
            #expect(result.code != 0 && result.errors.contains(place), "\(command): \(result.errors)")
            #expect(result.errors.contains("its password hash") && result.errors.contains("openssl passwd -6"))
            #expect(!(result.output + result.errors).contains("Planted"))
        }
        #expect(cluster.configuration.userLists == nil)
    }

    @Test
    func `A stored user with such a hash blocks neither a change nor a restore`() {
        let users = [
            UserList.User(name: "ann", password: Secret(Self.bad[0]), isHashed: true),
            UserList.User(name: "bob", password: Secret(Self.good), isHashed: true),
        ]
        let (old, fresh) = (CertificateCluster(), CertificateCluster())
        old.cli.configuration.userLists = [UserList(name: "staff", users: users)]
        #expect(old.cli.run("lb listener create other bind=10.0.0.9:81").code == 0)
        #expect(old.cli.run("config backup /backup").code == 0)
        fresh.cli.files["/backup"] = old.cli.files["/backup"]
        #expect(fresh.cli.run("config restore /backup").errors.contains("user staff/ann is left out"))
        #expect(fresh.cli.configuration.userLists?.first?.users == [users[1]])
    }
}
