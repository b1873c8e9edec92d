import AdminAPI
import ClusterModel
import Foundation
import HavenCommands
import Primitives
import Testing

/// The checks, the question and the machine-readable output of `plan` and `apply`.
@Suite
struct ProposalTests {
    private let cluster = CommandLineHarness()
    private static let device = "stonith:\n  - {name: ipmi, agent: fence_ipmilan, nodes: [controller1], "

    private func write(_ body: String) { cluster.files["f"] = "format: 2\ncluster: openstack\n" + body }

    private func forecast(_ change: (inout Forecast) -> Void = { _ in }) {
        var forecast = Forecast(moves: [])
        forecast.effects = ForecastEffects()
        change(&forecast)
        cluster.answer = { if case .forecast = $0 { .forecast(forecast) } else { nil } }
    }

    /// Runs a command on a terminal whose operator calls `answer`.
    private func onTerminal(_ line: String, answer: @escaping () -> String) -> (code: Int32, questions: Int) {
        var (session, questions) = (cluster.session, 0)
        session.prompt = { _ in
            Prompt { _ in
                questions += 1
                return answer()
            }
        }
        return (Haven.run(line.split(separator: " ").map(String.init), session), questions)
    }

    @Test(arguments: [true, false])
    func `An apply that another one overtakes succeeds only if both wanted the same`(isSame: Bool) {
        write("properties: {fence-grace: 7s}\n")
        cluster.answer = { [cluster] request in
            guard case .edit(.replaceAll, _) = request else { return nil }
            cluster.configuration.properties.fenceGrace = isSame ? 7000 : 9000
            cluster.version += 1
            return nil
        }
        #expect(cluster.run("apply -f f").code == (isSame ? 0 : 1))
        #expect(cluster.configuration.properties.fenceGrace == (isSame ? 7000 : 9000))
    }

    @Test(arguments: ["plan", "apply"])
    func `Every check of the create commands is made, and reported at its line`(command: String) {
        write(
            """
            resources:
              - name: Unit
                agent: systemd:missing
              - {name: Web, agent: nginx}
            clones:
              - {resource: Web, promoted-max: 1}
            \(Self.device)parameters: {bad: x}}
            alerts:
              - name: mail
                path: /bin/true
                recipients:
                  - {value: root}
                  - {value: root}
            """
        )
        let result = cluster.run("\(command) -f f")
        let lines = result.errors.split(separator: "\n")
        #expect(result.code == 1 && cluster.version == 1)
        #expect(lines.map { $0.split(separator: ":")[2] } == ["5", "8", "10", "16"], "\(result.errors)")
        #expect(lines.allSatisfy { $0.contains("--force") })
        #expect(cluster.run("\(command) -f f --force").code == 0)
    }

    @Test
    func `Only what is added or changed is checked`() {
        let installedElsewhere = "resources:\n  - {name: Unit, agent: 'systemd:missing'"
        write("\(installedElsewhere)}\n\(Self.device)parameters: {bad: x}, secrets: {password: '@/p'}}")
        cluster.files["/p"] = "hunter2"
        forecast()
        #expect(cluster.run("apply -f f --force").code == 0)
        write(
            "\(installedElsewhere), meta: {priority: 1}}\n\(Self.device)parameters: {bad: x}, secrets: {password: '@/p'}}"
        )
        #expect(cluster.run("apply -f f").errors == "")
        write("\(installedElsewhere)}\n\(Self.device)parameters: {bad: y}, secrets: {password: '@/p'}}")
        #expect(cluster.run("apply -f f").errors.contains("no parameter \"bad\" (y)"))
    }

    @Test
    func `A password file counts as a change only if the leader finds that it differs`() {
        write("\(Self.device)secrets: {password: '@/p'}}")
        cluster.files["/p"] = "hunter2"
        forecast()
        #expect(cluster.run("plan -f f --detailed-exitcode").code == 5)
        #expect(cluster.run("apply -f f").code == 0)
        #expect(cluster.run("plan -f f --detailed-exitcode") == (0, "nothing would change", ""))
        #expect(cluster.run("apply -f f").output == "nothing changes" && cluster.version == 2)
        forecast { $0.effects?.secrets = [.init(owner: "fence device ipmi", name: "password")] }
        #expect(cluster.run("plan -f f --detailed-exitcode").code == 5)
        #expect(
            cluster.run("apply -f f").output == "~ fence device ipmi: secret password differs" && cluster.version == 3
        )
    }

    @Test
    func `The JSON has the differences and every effect`() throws {
        write("resources:\n  - {name: A, agent: Dummy}")
        forecast { $0.effects?.restarts = [.init(resource: "B", node: "controller1", reason: "why")] }
        let output = cluster.run("plan -f f --json").output
        let json = try #require(try JSONSerialization.jsonObject(with: Data(output.utf8)) as? [String: Any])
        let keys =
            "addresses changed connections demotions differences moves notes promotions reloads restarts secrets unfenced"
        #expect(json.keys.sorted().joined(separator: " ") == keys)
        #expect((json["differences"] as? [[String: String]])?.map { $0["change"] } == ["added"])
        #expect(json["restarts"] as? [[String: String]] == [["resource": "B", "node": "controller1", "reason": "why"]])
    }

    @Test(arguments: [true, false])
    func `A refusal comes with the forecast, and is no failure before a migration`(awaitsHandover: Bool) {
        write("resources:\n  - {name: A, agent: Dummy}")
        forecast { forecast in
            forecast.moves = [.init(resource: "A", from: nil, to: "controller1", reason: "why")]
            (forecast.refusal, forecast.awaitsHandover) = (AdminFailure(.refused, "in use"), awaitsHandover)
        }
        let result = cluster.run("plan -f f")
        #expect(result.output.contains("A would start on controller1") && result.code == (awaitsHandover ? 0 : 1))
        #expect(cluster.run("plan -f f --detailed-exitcode").code == 1)
    }

    @Test(arguments: [false, true])
    func `A constraint takes the name of a group or a clone, as a command does`(merges: Bool) {
        let definitions = """
            resources: [\(["A", "B", "C", "D"].map { "{name: \($0), agent: Dummy}" }.joined(separator: ", "))]
            groups: [{name: G, resources: [A, B]}]
            clones: [{resource: C}]

            """
        write(definitions)
        #expect(cluster.run("apply -f f").code == 0)
        for line in [
            "location add l G controller1 5", "colocation add D with G 5 id=c", "order C-clone then G id=o",
            "order stop D then stop G symmetrical=false id=p", "order set G D setoptions id=s",
        ] { #expect(cluster.run("constraint \(line)").errors == "") }
        write(
            (merges ? "merge: true\n" : definitions) + """
                constraints:
                  location: [{id: l, resource: G, node: controller1, score: 5}]
                  colocation: [{id: c, resource: D, with: G, score: 5}]
                  order:
                    - {id: o, first: C-clone, then: G}
                    - {id: p, first: D, first-action: stop, then: G, then-action: stop, symmetrical: false}
                    - {id: s, sets: [[G, D]]}
                """
        )
        #expect(cluster.run("plan -f f").output == "nothing would change")
    }

    @Test
    func `A certificate that this node lacks is a warning`() {
        write("listeners: [{name: web, bind: '192.168.0.30:443', mode: http, crt: /web.pem}]")
        #expect(cluster.run("plan -f f").errors.contains("the TLS file /web.pem was not found"))
        cluster.files["/web.pem"] = ""
        #expect(!cluster.run("plan -f f").errors.contains("TLS file"))
    }

    @Test
    func `On a terminal only a removal or a stop needs a yes`() {
        forecast()
        write("resources:\n  - {name: A, agent: Dummy}")
        #expect(onTerminal("apply -f f") { "" } == (0, 0))
        write("")
        for answer in ["", "n", "yesterday"] { #expect(onTerminal("apply -f f") { answer } == (1, 1)) }
        #expect(cluster.configuration.resources.count == 1)
        #expect(onTerminal("apply -f f") { " Y\r" } == (0, 1) && cluster.configuration.resources.isEmpty)
        write("resources:\n  - {name: A, agent: Dummy}")
        forecast { $0.effects?.restarts = [.init(resource: "B", node: "controller1", reason: "why")] }
        #expect(onTerminal("apply -f f") { "" } == (1, 1))
        #expect(onTerminal("apply -f f --yes") { "" } == (0, 0))
    }

    @Test(arguments: [
        ("clone db promotable=true", true), ("meta db-clone promotable=true", true), ("promotable db", false),
        ("master db", false),
    ])
    func `Only the commands for promotion refuse an agent that cannot promote`(line: String, isAccepted: Bool) {
        let harness = CommandLineHarness()
        harness.run("resource create db ocf:heartbeat:Dummy" + (line.hasPrefix("meta") ? " clone" : ""))
        let result = harness.run("resource \(line)")
        #expect(result.code == (isAccepted ? 0 : 1))
        #expect((result.output + result.errors).contains("has no promote action"))
    }
}
