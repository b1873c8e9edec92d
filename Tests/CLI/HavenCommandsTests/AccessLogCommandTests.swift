import AdminAPI
import LoadBalancerModel
import Testing

@Suite
struct AccessLogCommandTests {
    @Test
    func `Lines are read page by page, with the status filter`() {
        let cluster = CommandLineHarness()
        var asked: [LogLineQuery] = []
        cluster.answer = { request in
            guard case .accessLog(let query) = request else { return nil }
            asked.append(query)
            let line = AccessLogLine(time: Int64(asked.count), text: "line \(asked.count)")
            var view = AccessLogView(node: "controller1", lines: [line], cursor: [7])
            view.hasMore = query.cursor == nil
            return .accessLog(view)
        }
        let result = cluster.run("lb log web --status 5xx,404 --status 401-403")
        #expect(result.code == 0 && result.output == "line 1\nline 2" && result.errors.isEmpty)
        #expect(asked.map(\.cursor) == [nil, [7]])
        #expect(asked.first?.statuses == [StatusRange(500, 599), StatusRange(404, 404), StatusRange(401, 403)])
    }

    @Test
    func `Without lines it names --follow on standard error`() {
        let result = CommandLineHarness().run("lb log")
        #expect(result.code == 0 && result.output.isEmpty && result.errors.contains("--follow"))
    }

    @Test(arguments: ["--status 6xx", "--status 50", "--status 503-500", "--status 5xx,", "--status x", "--last 1001"])
    func `Bad arguments are usage errors`(arguments: String) {
        #expect(CommandLineHarness().run("lb log \(arguments)").code == 2)
    }
}
