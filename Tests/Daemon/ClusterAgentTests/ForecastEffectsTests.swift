import AdminAPI
import ClusterModel
import LoadBalancerModel
import NodeCore
import Primitives
import ReplicatedState
import Testing

@testable import ClusterAgent
@testable import RequestCore

/// What the leader's dry run refuses, and what it forecasts besides moves.
@Suite
struct ForecastEffectsTests {
    private var leader: LoneLeader

    private static func virtualIP(_ text: String, prefix: Int = 24) throws -> Resource {
        Resource(name: "vip", kind: .virtualIP(VirtualIP(address: try #require(IPAddress(text)), prefixLength: prefix)))
    }

    private static func agent(_ value: String) -> ResourceKind {
        .ocf(OCFSpecification(provider: "heartbeat", type: "Dummy", parameters: ["fake": value]))
    }

    init() throws {
        leader = try #require(LoneLeader())
        var wanted = leader.core.state.configuration
        wanted.resources = [try Self.virtualIP("10.0.0.30"), Resource(name: "db", kind: Self.agent("1"))]
        wanted.fenceDevices = [FenceDevice(name: "bmc", agent: "fence_ipmilan", targets: ["ctl1": ""])]
        wanted.fenceDevices[0].secrets = ["password": Secret("hunter2")]
        var listener = Listener(name: "sql", binds: [try #require(Endpoint("10.0.0.30:3306"))], mode: .tcp)
        listener.servers = [Server(name: "s", endpoint: try #require(Endpoint("10.0.0.11:3306")))]
        wanted.listeners = [listener]
        let origin = RequestOrigin(id: Random128(high: 1, low: 1), node: NodeID(1), uid: 0)
        leader.feed(.change(.configure(expected: leader.core.state.version, wanted), origin))
        for _ in 0..<100 where leader.core.state.assignments.count < 2 { leader.wait() }
        try #require(leader.core.state.assignments.count == 2)
    }

    private func answer(
        reloadable: [String]? = nil,
        _ change: (inout ClusterConfiguration) throws -> Void
    ) rethrows
        -> AdminResponse
    {
        var file = leader.core.state.configuration
        try change(&file)
        var supposition = Supposition(configuration: file)
        supposition.reloadable = reloadable
        return ForecastAnswer(core: leader.core).answer(supposition)
    }

    private func forecast(
        reloadable: [String]? = nil,
        _ change: (inout ClusterConfiguration) throws -> Void
    ) throws
        -> Forecast
    {
        let response = try answer(reloadable: reloadable, change)
        return try #require(AdminQuery<Forecast>.forecast(Supposition()).reply(response), "\(response)")
    }

    private func connections(_ change: (inout ClusterConfiguration) throws -> Void) throws -> [String] {
        try forecast(change).effects?.connections.map {
            "\($0.server ?? $0.address ?? $0.listener ?? "") \($0.outcome)"
        }
            ?? []
    }

    private func refusal(_ change: (inout ClusterConfiguration) throws -> Void) rethrows -> String {
        if case .failed(let failure) = try answer(change) { failure.message } else { "" }
    }

    @Test
    func `The running configuration has no effects, with its secrets or with references to them`() throws {
        #expect(try forecast { _ in }.effects == ForecastEffects())
        #expect(try forecast { $0.fenceDevices[0].secrets["password"] = .masked }.effects == ForecastEffects())
        let changed = try forecast { $0.fenceDevices[0].secrets["password"] = Secret("new") }
        #expect(changed.effects?.secrets == [.init(owner: "fence device bmc", name: "password")])
    }

    @Test
    func `New parameters restart or reload a resource, unless it is unmanaged`() throws {
        let action = ForecastEffects.Action(resource: "db", node: "ctl1", reason: "its parameters change (fake)")
        #expect(try forecast { $0.resources[1].kind = Self.agent("2") }.effects?.restarts == [action])
        let reloaded = try forecast(reloadable: ["db"]) { $0.resources[1].kind = Self.agent("2") }.effects
        #expect(reloaded?.reloads == [action] && reloaded?.restarts == [])
        let unmanaged = try forecast { ($0.resources[1].kind, $0.resources[1].managed) = (Self.agent("2"), false) }
        #expect(unmanaged.effects == ForecastEffects())
        #expect(unmanaged.notes == ["db would keep its former definition until it is managed again"])
    }

    @Test
    func `In maintenance mode nothing starts or stops`() throws {
        let result = try forecast { file in
            file.properties.maintenanceMode = true
            file.resources = [Resource(name: "new", kind: Self.agent("1"))]
        }
        #expect(result.moves.map { "\($0.resource) \($0.to ?? "nowhere")" } == ["new nowhere"])
        #expect(result.effects?.connections == [])
    }

    @Test
    func `What lacks capacity runs nowhere, whether it is new or running`() throws {
        let moves = try forecast { file in
            file.properties.placementStrategy = .utilization
            file.nodes[0].utilization = ["cpu": 2]
            file.resources.append(Resource(name: "new", kind: Self.agent("1")))
            (file.resources[1].utilization, file.resources[2].utilization) = (["cpu": 3], ["cpu": 4])
        }.moves
        #expect(moves.map(\.resource) == ["db", "new"] && moves.map(\.from) == ["ctl1", nil])
        #expect(moves.allSatisfy { $0.to == nil && $0.obstacles?.first?.contains("insufficient capacity") == true })
    }

    @Test
    func `Connections end with their address, and outlive their server unless it ends them`() throws {
        let readdressed = try forecast { $0.resources[0] = try Self.virtualIP("10.0.0.31") }.effects
        #expect(readdressed?.addresses.map { "\($0.from) \($0.to?.description ?? "")" } == ["10.0.0.30 10.0.0.31"])
        #expect(try connections { $0.resources[0] = try Self.virtualIP("10.0.0.31") } == ["10.0.0.30 end"])
        #expect(try connections { $0.resources[0].enabled = false } == ["10.0.0.30 end"])
        #expect(
            try connections { $0.resources[0] = try Self.virtualIP("10.0.0.30", prefix: 25) } == ["10.0.0.30 stall"]
        )
        #expect(try connections { $0.listeners = [] } == ["sql finish"])
        #expect(
            try connections { $0.listeners[0].binds = [try #require(Endpoint("10.0.0.30:1"))] } == [
                "10.0.0.30:3306 finish"
            ]
        )
        #expect(try connections { $0.listeners[0].servers = [] } == ["s finish"])
        #expect(try connections { $0.listeners[0].servers[0].state = .maint } == ["s finish"])
        #expect(try connections { $0.listeners[0].servers[0].weight = 7 } == [])
        let cut = try connections { file in
            file.listeners[0].servers[0].check = ServerCheck()
            (file.listeners[0].servers[0].state, file.listeners[0].servers[0].onMarkedDown) = (
                .maint, .shutdownSessions
            )
        }
        #expect(cut == ["s end"])
    }

    @Test
    func `A node that could no longer be fenced is named`() throws {
        #expect(try forecast { $0.fenceDevices = [] }.effects?.unfenced.map(\.node) == ["ctl1"])
        let disabled = try forecast { $0.properties.stonithEnabled = false }
        #expect(disabled.effects?.unfenced == [.init(node: "ctl1", reason: "stonith-enabled=false")])
        let asked = try forecast { $0.fenceDevices = [FenceDevice(name: "vms", agent: "fence_virsh", targets: [:])] }
        #expect(asked.effects?.unfenced.map(\.reason) == ["not until vms has been asked and has named it"])
    }

    @Test
    mutating func `What apply would refuse is refused`() throws {
        #expect(refusal { $0.resources.append($0.resources[1]) }.contains("db"))
        #expect(refusal { $0.fenceDevices[0].secrets["community"] = .masked }.contains("community"))
        let large = OCFSpecification(provider: "p", type: "t", parameters: ["v": String(repeating: "x", count: 4000)])
        let tooLarge = refusal { file in file.resources += (0..<300).map { Resource(name: "r\($0)", kind: .ocf(large)) }
        }
        #expect(tooLarge.contains("apply it in smaller steps"), "\(tooLarge.prefix(200))")
        leader = try #require(LoneLeader(level: 2))
        #expect(refusal { $0.properties.drainTimeout = 1000 }.contains("requires protocol level 3"))
    }

    @Test(arguments: [(["10.0.0.11", "10.0.0.31"], true), (["10.1.0.11", "10.0.0.31"], false)])
    func `Only an additional address in a subnet may be held by another manager`(own: [String], isHeld: Bool) throws {
        let present = leader.core.state.configuration
        let addresses = [NodeID(1): own.compactMap { IPAddress($0) }]
        let check = AddressCheck(present: present, level: 3, running: [NodeID(1)], own: addresses)
        var file = present
        file.resources = [try Self.virtualIP("10.0.0.31", prefix: 32)]
        #expect(check.objection(toVirtualIPsOf: file) != nil && check.seemsHeldByAnotherManager(file) == isHeld)
    }
}
