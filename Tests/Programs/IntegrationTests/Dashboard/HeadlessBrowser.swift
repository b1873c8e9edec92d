import CLinux
import Foundation
import Lab
import LinuxIO
import Primitives
import Processes
import TestSupport
import Testing

/// One page in Chromium, driven through the DevTools protocol: JSON messages that end in NUL, on descriptors 3 and 4.
final class HeadlessBrowser {
    static let program: String? = Invocation.find("chromium-headless-shell")

    /// Exceptions, `console.error` and violations of the content security policy.
    private(set) var errors: [String] = []

    private let process: ChildProcess
    private let socket: Descriptor
    private let profile: TemporaryDirectory
    private var poller: Poller
    private var input: [UInt8] = []
    private var lastID = 0
    private var session: String?

    /// Starts the browser in the network of a lab host, so that it meets a failover as a remote browser does.
    init(onNetworkOf host: LabHost) throws {
        profile = try TemporaryDirectory()
        var ends: [Int32] = [0, 0]
        try #require(socketpair(AF_UNIX, Int32(SOCK_STREAM.rawValue | SOCK_CLOEXEC.rawValue), 0, &ends) == 0)
        socket = Descriptor(owning: ends[0])
        defer { close(ends[1]) }
        var call = Invocation(
            try #require(Invocation.find("nsenter")),
            [
                "--net=/proc/\(try #require(host.firstProcess).pid)/ns/net", try #require(Self.program),
                "--no-sandbox", "--disable-gpu", "--disable-dev-shm-usage", "--no-proxy-server",
                "--disable-background-networking", "--remote-debugging-pipe", "--user-data-dir=\(profile)",
            ]
        )
        call.passed = [ends[1], ends[1]]
        call.output = .discard
        call.errors = .discard
        call.leftovers = .kill
        process = try ChildProcess(call)
        poller = try Poller()
        try poller.add(socket.number, .read, token: 0)
        let target = try #require(try send("Target.createTarget", ["url": "about:blank"])["targetId"])
        session = try send("Target.attachToTarget", ["targetId": target, "flatten": true])["sessionId"] as? String
        try send("Runtime.enable")
        try send("Log.enable")
    }

    deinit { _ = try? process.stop(.kill) }

    func open(_ url: String) throws {
        let failure = try send("Page.navigate", ["url": url])["errorText"] as? String
        try #require(failure == nil)
        try wait("location.href !== 'about:blank' && document.readyState === 'complete'")
    }

    /// The value of a JavaScript expression as a string; `Error: …` if it throws.
    @discardableResult
    func evaluate(_ expression: String) throws -> String {
        let guarded = "try { String(\(expression)) } catch (error) { 'Error: ' + error.message }"
        let result = try send("Runtime.evaluate", ["expression": guarded])["result"] as? [String: Any]
        return result?["value"] as? String ?? "Error: no value"
    }

    /// Waits until an expression is true.
    func wait(_ condition: String) throws {
        func isTrue() throws -> Bool { try evaluate(condition) == "true" }
        if try eventually(within: WaitLimit.lab, every: TestCluster.lookInterval, isTrue) { return }
        let page = try evaluate("document.body.innerText")
        throw Failure(description: "never true: \(condition)\n\(errors)\n\(page)")
    }

    /// Waits until the first element that matches a selector shows a text.
    func wait(for text: String, in selector: String) throws {
        try wait("document.querySelector(`\(selector)`).innerText.includes(`\(text)`)")
    }

    private struct Failure: Error, CustomStringConvertible {
        let description: String
    }

    @discardableResult
    private func send(_ method: String, _ parameters: [String: Any] = [:]) throws -> [String: Any] {
        lastID += 1
        var request: [String: Any] = ["id": lastID, "method": method, "params": parameters]
        request["sessionId"] = session
        try socket.writeAll(Array(JSONSerialization.data(withJSONObject: request)) + [0])
        while true {
            let text = try receive()
            let message = try JSONSerialization.jsonObject(with: Data(text.utf8)) as? [String: Any] ?? [:]
            if message["id"] as? Int == lastID { return message["result"] as? [String: Any] ?? [:] }
            let signs = ["Runtime.exceptionThrown", "Runtime.consoleAPICalled", #""source":"security""#]
            if signs.contains(where: text.contains) { errors.append(text) }
        }
    }

    private func receive() throws -> String {
        let deadline = Clock.monotonic() + TestCluster.patience
        while !input.contains(0) {
            var events: [Poller.Event] = []
            try poller.wait(until: deadline, now: Clock.monotonic(), into: &events)
            if events.isEmpty, Clock.monotonic() < deadline { continue }
            let bytes = events.isEmpty ? [] : try socket.read(upTo: 65_536)
            guard !bytes.isEmpty else { throw Failure(description: "the browser has exited or does not answer") }
            input += bytes
        }
        let message = input.prefix { $0 != 0 }
        input.removeFirst(message.count + 1)
        return String(decoding: message, as: UTF8.self)
    }
}
