import ClusterModel
import Primitives
import ReplicatedState
import Testing

/// What starts before what.
@Suite
struct OrderTests {
    private static func configuration() -> ClusterConfiguration {
        var configuration = exampleConfiguration()
        configuration.resources += ["db", "fs", "web"].map {
            Resource(name: $0, kind: .process(ProcessSpecification(command: ["/bin/\($0)"])))
        }
        configuration.groups = [ResourceGroup(name: "shop", resources: ["fs", "db"])]
        return configuration
    }

    private static func order(
        _ first: ResourceName,
        _ then: ResourceName,
        _ kind: OrderKind = .mandatory
    ) -> ConfigurationEdit {
        .addOrder(first: first, then: then, kind, symmetrical: true, id: nil)
    }

    @Test
    func `Orders come and go, and a group stands for its last member before others and its first after them`() throws {
        var configuration = try Self.configuration().applying(Self.order("shop", "web"))
        configuration = try configuration.applying(Self.order("App", "shop", .optional))
        #expect(configuration.orders?.map(\.id) == ["order-db-web-mandatory", "order-App-fs-optional"])
        #expect(
            configuration.level == 6 && configuration.pinningConstraints(configuration.groupConstraintIDs).level == 2
        )
        #expect(
            refusalText(configuration, Self.order("shop", "web", .optional))
                == "the constraint \"order-db-web-mandatory\" already exists for these two; delete it first: "
                + "haven constraint delete order-db-web-mandatory"
        )
        configuration = try configuration.applying(.deleteResource("web"))
        #expect(configuration.orders?.map(\.first) == ["App"])
        configuration = try configuration.applying(.deleteConstraint(id: "order-App-fs-optional"))
        #expect(configuration.orders == nil)
    }

    @Test
    func `Orders with clones are about their copies`() throws {
        var configuration = try Self.configuration().applying(Self.order("App", "web"))
        func firsts(_ unit: ResourceName) -> [[ResourceName]]? {
            StartSequence(configuration)?.orders(before: unit).map(\.firsts)
        }
        configuration.clones = [ResourceClone(of: "web")]
        #expect(configuration.validate().isEmpty && firsts("web:ctl2") == [["App"]])
        let sequence = try #require(StartSequence(configuration))
        #expect(sequence.orders(after: "App").map(\.then) == ["web:ctl1", "web:ctl2"])
        #expect(sequence.rank(of: "App") < sequence.rank(of: "web:ctl1"))
        configuration.clones?.append(ResourceClone(of: "App"))
        #expect(firsts("web:ctl2") == [["App:ctl2"]])
        configuration.clones?[0].interleave = false
        #expect(firsts("web:ctl2") == [["App:ctl1", "App:ctl2"]])
        configuration.clones?.removeFirst()
        #expect(firsts("web") == [["App:ctl1", "App:ctl2"]])
    }

    @Test
    func `An order can be about the promoted role of either resource`() throws {
        func promotion(first: Bool, _ one: ResourceName, _ next: ResourceName) -> ConfigurationEdit {
            let actions: (OrderAction, OrderAction) = first ? (.promote, .start) : (.start, .promote)
            return .addOrder(
                first: one,
                then: next,
                .mandatory,
                symmetrical: true,
                id: nil,
                firstAction: actions.0,
                thenAction: actions.1
            )
        }
        var configuration = Self.configuration()
        configuration.resources[2].kind = .ocf(OCFSpecification(provider: "heartbeat", type: "db"))
        #expect(refusalText(configuration, promotion(first: true, "db", "web")).contains("db is not promotable"))
        configuration.groups = nil
        configuration.clones = [ResourceClone(of: "db", promoted: 1)]
        // "fs" starts between the copies and the promotion of one.
        configuration = try configuration.applying(Self.order("db", "fs"))
            .applying(promotion(first: false, "fs", "db")).applying(promotion(first: true, "db", "web"))
        #expect(configuration.orders?.last?.id == "order-db-promoted-web-mandatory")
        let sequence = try #require(StartSequence(configuration))
        #expect(sequence.orders(before: "web").map(\.firsts) == [["db:promoted"]])
        #expect(sequence.orders(before: "db:promoted").map(\.firsts) == [["fs"]])
        #expect(sequence.orders(before: "db:ctl1").isEmpty)
        let ranks = ["db:ctl1", "fs", "db:promoted", "web"].map { sequence.rank(of: $0) }
        #expect(ranks == ranks.sorted() && ranks[0] >= 0)
        #expect(
            refusalText(configuration, Self.order("web", "fs")).contains("fs before db:promoted before web before fs")
        )
    }

    @Test
    func `A circle is refused with all that is in it, also what must run together`() throws {
        let configuration = try Self.configuration().applying(Self.order("db", "web"))
        #expect(refusalText(configuration, Self.order("db", "wep")).contains("there is no resource \"wep\""))
        #expect(refusalText(configuration, Self.order("web", "web")).contains("orders web after itself"))
        #expect(refusalText(configuration, Self.order("web", "db")).contains("a cycle: db before web before db;"))
        let advice = refusalText(configuration, Self.order("web", "fs", .optional))
        #expect(advice.contains("fs before db before web before fs;"))
        // VIP must run with App, and so starts after it.
        #expect(refusalText(configuration, Self.order("VIP", "App")).contains("a cycle: App before VIP before App;"))
        #expect(refusalText(configuration, Self.order("VIP", "App", .serialize)) == "")
        let apart = ConfigurationEdit.addOrder(first: "VIP", then: "web", .serialize, symmetrical: false, id: nil)
        #expect(refusalText(configuration, apart).contains("a Serialize order has no direction"))
        let together = ConfigurationEdit.addColocation(resource: "db", with: "web", score: .infinity, id: nil)
        #expect(
            refusalText(configuration, together).contains("order constraint \"order-db-web-mandatory\": it creates")
        )
    }

    @Test
    func `A circle that is there all the same leaves the later order out`() throws {
        var configuration = Self.configuration()
        configuration.orders = [("web", "fs"), ("db", "web"), ("VIP", "App"), ("web", "VIP")].map { first, then in
            OrderConstraint(id: "\(first)-\(then)", first: first, then: then)
        }
        let sequence = try #require(StartSequence(configuration))
        #expect(sequence.orders(before: "fs").map(\.id) == ["web-fs"])
        #expect(sequence.orders(before: "web").isEmpty && sequence.orders(before: "App").isEmpty)
        #expect(sequence.orders(after: "web").map(\.then) == ["fs", "VIP"])
        let places = ["web", "fs", "db"].map { sequence.names.firstIndex(of: $0) ?? -1 }
        #expect(places == places.sorted() && sequence.names.count == 5)
    }

    @Test
    func `Nothing is given to a node before what must run first has one`() {
        var state = ClusterState(configuration: Self.configuration())
        state.configuration.orders = [OrderConstraint(id: "o", first: "App", then: "web")]
        let node = NodeID(1)
        func apply(_ change: Change) { _ = state.apply(Command(change: change, proposedAt: 0)) }
        apply(.announce(node: node, incarnation: 1))
        apply(.assign([NewAssignment(resource: "web", node: node, incarnation: 1)]))
        #expect(state.assignments.isEmpty)
        apply(.assign(["App", "web"].map { NewAssignment(resource: $0, node: node, incarnation: 1) }))
        #expect(state.assignments.keys.sorted() == ["App", "web"])
        state.assignments = [:]
        state.configuration.clones = [ResourceClone(of: "App")]
        apply(.assign([NewAssignment(resource: "web", node: node, incarnation: 1)]))
        #expect(state.assignments.isEmpty)
        apply(.assign(["App:ctl1", "web"].map { NewAssignment(resource: $0, node: node, incarnation: 1) }))
        #expect(state.assignments.keys.sorted() == ["App:ctl1", "web"])
    }

    private static func stops(_ first: ResourceName, _ then: ResourceName, symmetrical: Bool) -> ConfigurationEdit {
        .addOrder(
            first: first,
            then: then,
            .mandatory,
            symmetrical: symmetrical,
            id: nil,
            firstAction: .stop,
            thenAction: .stop
        )
    }

    @Test
    func `What stops first starts last, and a group has stopped when its first member has`() throws {
        func steps(symmetrical: Bool) throws -> [String]? {
            try Self.configuration().applying(Self.stops("shop", "web", symmetrical: symmetrical)).orders?.first?.steps
        }
        #expect(try steps(symmetrical: true) == ["start web", "start fs"])
        #expect(try steps(symmetrical: false) == ["stop fs", "stop web"])
    }

    @Test
    func `Two may stop in the order of their starts, unless something has them stop in reverse`() throws {
        let stops = Self.stops("db", "web", symmetrical: false)
        var configuration = try Self.configuration().applying(Self.order("db", "web"))
        #expect(refusalText(configuration, stops).contains("a cycle: web stops before db stops before web;"))
        configuration.orders?[0].symmetrical = false
        let sequence = try #require(StartSequence(try configuration.applying(stops)))
        #expect(sequence.steps.before(stopping: "web").map(\.firsts) == [["db"]])
        #expect(sequence.orders(before: "web").map(\.firsts) == [["db"]])
    }
}
