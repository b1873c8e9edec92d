import AdminAPI
import Balancing
import LoadBalancerModel
import Primitives
import ProxyControl
import ReplicatedState
import Statistics
import Testing

@testable import ClusterAgent

@Suite
struct ErrorWatchTests {
    private var listener: Listener

    init() throws {
        let endpoint = try #require(Endpoint("192.0.2.1:80"))
        listener = Listener(name: "api", binds: [endpoint], mode: .http)
        listener.servers = ["a", "b", "c"].map { Server(name: $0, endpoint: endpoint) }
    }

    /// Each change of the findings in 200 s; `traffic` gives a server's requests and errors in one second.
    private func changes(_ traffic: (_ second: Int, _ server: String) -> (Int64, Int64)) -> [String] {
        var (watch, status, figures) = (ErrorWatch(), ListenerStatus(name: "api"), ListenerFigures())
        status.servers = listener.servers.map {
            ServerReport(name: $0.name, status: .up, node: .available, since: 0, lastCheck: nil)
        }
        var (result, last): ([String], String) = ([], "ok")
        for second in 0..<200 {
            for server in listener.servers.map(\.name) {
                let (requests, errors) = traffic(second, server)
                var more = ListenerFigures()
                more.pool = TrafficFigures(requests: requests, errors: errors)
                more.servers[server] = more.pool
                figures.add(more)
            }
            status.figures = figures
            let text =
                watch.judge([PlannedListener(listener)], [status], now: .zero + .seconds(second)).first.map {
                    "\($0.level) \($0.message)"
                } ?? "ok"
            if exchange(&last, with: text) != text { result.append("\(second) \(text)") }
        }
        return result
    }

    @Test
    func `Sustained errors are critical until requests succeed or cease`() {
        let failing = "28 critical requests to listener api are failing"
        #expect(changes { second, _ in (50, (21...60).contains(second) ? 50 : 0) } == [failing, "62 ok"])
        #expect(
            changes { second, _ in (second > 60 ? 0 : 50, (21...60).contains(second) ? 50 : 0) } == [failing, "120 ok"]
        )
        #expect(
            changes { second, server in second % 10 == 0 && server == "a" ? (1, 1) : (0, 0) } == [
                "120 critical requests to listener api are failing"
            ]
        )
    }

    @Test(arguments: [("queue-timeout", 8, "maxconn"), ("queue-timeout", 2, "logs"), ("client-timeout", 50, "logs")])
    func `The remedy fits the reason of most failures`(reason: String, count: Int, remedy: String) {
        var (watch, status, figures) = (ErrorWatch(), ListenerStatus(name: "api"), ListenerFigures())
        status.servers = [ServerReport(name: "a", status: .up, node: .available, since: 0, lastCheck: nil)]
        var findings: [Finding] = []
        for second in 0..<30 {
            figures.pool = TrafficFigures(requests: Int64(second) * 10, errors: Int64(second) * 10)
            (status.figures, status.answers) = (figures, ["queue-full": 1000, reason: UInt64(second * count)])
            findings = watch.judge([PlannedListener(listener)], [status], now: .zero + .seconds(second))
        }
        #expect(findings.map { $0.remedy?.contains(remedy) } == [true])
    }

    @Test
    func `A burst, a few errors and a small share are no problem`() {
        #expect(changes { second, _ in (1000, (20...24).contains(second) ? 1000 : 0) } == [])
        #expect(changes { second, _ in second % 60 == 1 && second < 180 ? (1, 1) : (0, 0) } == [])
        #expect(changes { _, _ in (100, 30) } == [])
    }

    @Test
    mutating func `The threshold is an option`() {
        listener.errorThreshold = 10
        #expect(changes { _, _ in (100, 30) } == ["8 warning requests to listener api are failing"])
        listener.errorThreshold = 0
        #expect(changes { _, _ in (100, 100) } == [])
    }

    @Test
    func `A server that fails far more than its peers is named`() {
        #expect(changes { (100, $1 == "b" ? 40 : 2) } == ["8 warning requests to b of listener api are failing"])
    }

    @Test(
        arguments: [
            ("/primary", 503, true), ("/replica?lag=1MB", 503, true), ("/primary", 500, false),
            ("/primary", nil, false),
            ("/v1/sys/health", 429, true), ("/v1/sys/health", 503, false), ("/healthcheck", 503, false),
        ] as [(String, Int?, Bool)]
    )
    mutating func `Only a server that answers with another role is excused`(uri: String, code: Int?, isExcused: Bool) {
        listener.httpCheck = HTTPCheck(uri: uri)
        let check = CheckReport(
            result: code == nil ? .responseTimeout : .wrongStatus,
            httpStatus: code,
            milliseconds: 1
        )
        var status = ListenerStatus(name: "api")
        status.servers = [ServerReport(name: "a", status: .down, node: .available, since: 0, lastCheck: check)]
        func isWithdrawn() -> Bool {
            ListenerView(listener, status, [], now: 0, address: { _ in nil }).servers[0].isWithdrawn == true
        }
        #expect(isWithdrawn() == isExcused)
        listener.roleStatus = [StatusRange(500, 500)]
        #expect(isWithdrawn() == (code == 500))
    }

    @Test(arguments: [("$12\r\nrole:slave\r\n\r\n", true), ("-LOADING\r\n", false), ("", false)])
    func `A Redis check knows whether it has seen a role`(answer: String, hasRole: Bool) {
        let script: [TCPCheckRule] = [
            .send("PING"), .expect(.init(.string("+PONG"))), .send("INFO"), .expect(.init(.string("role:master"))),
        ]
        for check in [ServiceCheck.redis(isMaster: true), .script(script)] {
            var conversation = CheckConversation(.service(check))
            for event: CheckEvent in [
                .connected, .sent, .received(ArraySlice("+PONG\r\n".utf8)), .sent, .received(ArraySlice(answer.utf8)),
            ] { _ = conversation.next(event) }
            #expect(conversation.hasRole == hasRole)
        }
    }
}
