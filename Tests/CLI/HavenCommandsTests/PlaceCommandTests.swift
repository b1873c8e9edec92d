import AdminAPI
import ClusterModel
import Primitives
import ReplicatedState
import Testing

@testable import HavenCommands

/// Commands about where resources run for a while, and what they have to do with each other.
@Suite
struct PlaceCommandTests {
    @Test(
        arguments: [
            ("move App controller2", .move(resource: "App", to: "controller2", for: nil)),
            ("move App controller2 --for 1h", .move(resource: "App", to: "controller2", for: .time(3_600_000))),
            ("ban App", .ban(resource: "App", node: nil, for: nil)),
            ("ban App controller1 --for 90", .ban(resource: "App", node: "controller1", for: .time(90_000))),
            ("ban App --until-back", .ban(resource: "App", node: nil, for: .nodeIsBack)),
            ("move App --until-back", .move(resource: "App", to: nil, for: .nodeIsBack)),
            ("clear App", .clear(resource: "App")),
            ("failcount reset App --node controller1", .cleanup(resource: "App", node: "controller1")),
        ] as [(String, AdminRequest)]
    )
    func `Orders reach the agent as they are typed`(line: String, request: AdminRequest) {
        let cluster = CommandLineHarness()
        #expect(cluster.run("resource \(line)").code == 0)
        #expect(cluster.requests.last == request)
    }

    @Test(arguments: ["0", "soon", "31d"])
    func `A time that cannot be is refused before anything is asked`(time: String) {
        let cluster = CommandLineHarness()
        let result = cluster.run("resource ban App --for \(time)")
        #expect(result.code == 2 && result.errors.contains("expected a time from 1s to 30d"))
        #expect(cluster.run("resource ban App --for 1h --until-back").code == 2)
        #expect(cluster.requests.isEmpty)
    }

    @Test
    func `Failcounts are shown in the words of pcs`() {
        let cluster = CommandLineHarness()
        #expect(
            cluster.run("resource failcount").output == "Failcounts for resource 'App'\n  controller2: 2"
        )
        #expect(
            cluster.run("resource failcount show App --node controller1").output == "No failcounts for resource 'App'"
        )
        #expect(cluster.run("resource failcount show Apple").errors.contains("there is no resource \"Apple\""))
        #expect(cluster.run("resource failcount show --node x").errors.contains("there is no node \"x\""))
    }

    @Test
    func `The status shows what operators ordered, with what is left of it, and what failures led to`() {
        var view = exampleStatus()
        view.resources[0].orders = [
            .init(node: "controller1", kind: .ban, left: 2_520_000), .init(node: "controller3", kind: .ban, left: nil),
            .init(node: "controller2", kind: .prefer, left: 60_000),
        ]
        view.resources[0].orders?[1].awaited = "controller3"
        view.resources[1].failures[0].response = .stopped
        let text = StatusText.text(view)
        #expect(
            text.contains(
                """

                Bans and temporary moves (haven resource clear RESOURCE ends them):
                  VirtualIP is banned from controller1 for 42m more
                  VirtualIP is banned from controller3 until controller3 is back
                  VirtualIP is kept on controller2 for 1m more

                """
            )
        )
        #expect(text.contains("App on controller2: 2 failures, the newest: exit code 1 - it stays stopped\n"))
    }

    @Test
    func `Relations are a tree, in which each resource stands once`() {
        let cluster = CommandLineHarness()
        for line in [
            "resource create fs process command=/bin/fs", "resource create db process command=/bin/db",
            "resource create vip process command=/bin/vip", "resource create log process command=/bin/log",
            "resource group add shop fs db", "constraint colocation add vip with db",
            "constraint colocation add log with db score=-INFINITY", "constraint colocation add log with vip score=-5",
        ] { #expect(cluster.run(line).errors == "", "\(line)") }
        #expect(
            cluster.run("resource relations db").output == """
                db
                |- outer resource
                |  `- shop
                |     `- inner resource(s)
                |        |  members: fs db
                |        `- fs
                |- colocation
                |  |  vip runs with db, and starts after it
                |  `- vip
                |     `- colocation
                |        |  log prefers to run apart from vip (score:-5)
                |        `- log [displayed elsewhere]
                `- colocation
                   |  log runs apart from db
                   `- log
                      `- colocation
                         |  log prefers to run apart from vip (score:-5)
                         `- vip [displayed elsewhere]
                """
        )
        #expect(cluster.run("resource relations nobody").errors.contains("there is no resource \"nobody\""))
    }

    @Test
    func `Relations name orders of every kind beside groups and colocations`() {
        let cluster = CommandLineHarness()
        for name in ["net", "fs", "db", "web", "log"] {
            #expect(cluster.run("resource create \(name) process command=/bin/\(name)").errors == "")
        }
        for line in [
            "resource group add shop fs db", "constraint order db then web", "constraint colocation add web with db 5",
            "constraint order net then db kind=Optional symmetrical=false",
            "constraint order log then net kind=Serialize",
        ] { #expect(cluster.run(line).errors == "", "\(line)") }
        #expect(
            cluster.run("resource relations db").output == """
                db
                |- outer resource
                |  `- shop
                |     `- inner resource(s)
                |        |  members: fs db
                |        `- fs
                |- colocation
                |  |  web prefers to run with db (score:5)
                |  `- web
                |- order
                |  |  start db then start web (kind:Mandatory)
                |  `- web [displayed elsewhere]
                `- order
                   |  start net then start db (kind:Optional) (symmetrical:false)
                   `- net
                      `- order
                         |  start log then start net (kind:Serialize)
                         `- log
                """
        )
    }
}
