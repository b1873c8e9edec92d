import AdminAPI
import ClusterConfig
import ClusterModel
import Primitives
import ReplicatedState
import Testing

/// Constraints that name a group follow its members.
@Suite
struct GroupConstraintTests {
    private let cluster = CommandLineHarness.forPcs()

    init() {
        cluster.script(
            (["a", "b", "c"].map { "resource create \($0) Dummy --group g" }
                + ["w", "x", "y", "z"].map { "resource create \($0) Dummy" }).joined(separator: "\n") + """

                    constraint location g prefers ctl1=50
                    constraint location g rule score=10 defined ssd
                    constraint colocation add x with g
                    constraint colocation add y with g -100
                    constraint order w then g
                    constraint order g then x
                    constraint order set g y
                    """
        )
    }

    private var applied: [String] { cluster.configuration.constraints.map { $0.onMembers.subjects.joined() } }
    private var written: [String] { cluster.configuration.constraints.map { $0.subjects.joined() } }

    @Test(arguments: [
        ("resource delete a", "bc"), ("resource delete c", "ab"), ("resource group remove g a c", "b"),
        ("resource group add g z --before a", "zabc"), ("resource create d Dummy --group g", "abcd"),
        ("resource group add g a", "bca"), ("resource group add h a", "bc"),
        ("resource meta g ordered=false\nresource disable a", "bc"),
    ])
    func `They keep their IDs and meaning through an edit and an export`(commands: String, members: String) throws {
        #expect(cluster.script(commands).isEmpty)
        let (first, last) = (members.prefix(1), members.suffix(1))
        #expect(applied == ["\(first)", "\(first)", "x\(last)", "y\(first)", "w\(first)", "\(last)x", "\(members)y"])
        #expect(
            cluster.configuration.constraints.map(\.id) == [
                "location-a-ctl1-50", "location-a-rule", "colocation-x-c-INFINITY", "colocation-y-c--100",
                "order-w-a-mandatory", "order-c-x-mandatory", "order-set-a-y",
            ]
        )
        let exported = try ClusterDocument(yaml: ClusterYAML.export(cluster.configuration)).configuration
        #expect(exported.constraints.map { $0.subjects.joined() } == ["g", "g", "xg", "yg", "wg", "gx", "gy"])
        #expect(exported.groups == cluster.configuration.groups && exported.level == 6)
    }

    @Test(arguments: ["resource delete g", "resource delete a b c"])
    func `They are deleted with the group`(command: String) {
        cluster.script(command)
        #expect(written.isEmpty)
    }

    @Test
    func `A dissolved group leaves them to its members`() {
        #expect(cluster.script("resource ungroup g").contains("now name single resources: location-a-ctl1-50"))
        #expect(written == ["a", "a", "xc", "ya", "wa", "cx", "abcy"])
    }

    @Test
    func `Only those that would name one resource twice stay on a member`() {
        cluster.script("resource group add g x")
        #expect(written == ["g", "g", "xc", "yg", "wg", "cx", "gy"])
    }

    @Test
    func `A member has constraints of its own beside them`() {
        let before = written
        cluster.script("constraint location a prefers ctl1=50\nconstraint order w then a")
        #expect(written.count == before.count + 2)
        cluster.script("constraint order remove a\nresource delete a")
        #expect(written == before)
    }

    @Test
    func `Files and commands that name the group match what an older release stored`() throws {
        let new = cluster.configuration
        var old = new.pinningConstraints(new.groupConstraintIDs)
        #expect(old.level < 6 && ConfigurationDifference.between(old, new).isEmpty)
        #expect(ConfigurationDifference.between(new, old).isEmpty)
        let restated = try old.applying(.addLocation(resource: "g", node: "ctl1", score: Score(7), id: nil))
        #expect(restated.locations.map(\.id) == ["location-a-ctl1-7"])
        old.colocations[1].with = "c"
        let repeated = try old.applying(.addColocation(resource: "y", with: "g", score: Score(-100), id: nil))
        #expect(
            repeated.colocations == old.colocations.map { $0.id == new.colocations[1].id ? new.colocations[1] : $0 }
        )
        #expect(throws: EditError.constraintExists(id: "colocation-y-c--100")) {
            try old.applying(.addColocation(resource: "y", with: "g", score: Score(-7), id: nil))
        }
    }

    @Test
    func `Deleting the constraint of a move keeps the bans`() {
        var status = exampleStatus()
        status.resources[0].group = "g"
        status.resources[0].orders = [
            .init(node: "ctl2", kind: .prefer, left: nil), .init(node: "ctl3", kind: .ban, left: nil),
        ]
        cluster.answer = { $0 == .status ? .status(status) : nil }
        cluster.script("constraint delete cli-prefer-g")
        #expect(cluster.requests.last == .clearOnNode(resource: "g", node: "ctl2"))
    }

    @Test(arguments: [
        ("resource group add g z --before a", true), ("resource create d Dummy --group g --before a", true),
        ("resource group add g z", false), ("resource meta g ordered=false\nresource group add g z", true),
        ("resource disable z\nresource group add g z --before a", false),
    ])
    func `A new member that runs among disabled members is pointed out`(commands: String, runs: Bool) {
        cluster.script("resource disable a b c")
        #expect(cluster.script(commands).contains("runs although the rest of the group g is disabled") == runs)
    }

    @Test
    func `A group cannot be made unordered while older nodes remain`() {
        var status = exampleStatus()
        status.level = 5
        cluster.answer = { $0 == .status ? .status(status) : nil }
        cluster.refuses("resource meta g ordered=false", advising: "upgrade every node")
    }

    @Test
    func `A staged constraint merges with a change of members`() throws {
        let base = cluster.configuration
        let merge = ThreeWayMerge(
            base: base,
            staged: try base.applying(.addLocation(resource: "g", node: "ctl1", score: Score(7), id: nil)),
            current: try base.applying(.deleteResource("a"))
        )
        #expect(merge.conflicts.isEmpty)
        #expect(merge.configuration.locations.map { "\($0.resource) \($0.score)" } == ["b 7"])
    }
}
