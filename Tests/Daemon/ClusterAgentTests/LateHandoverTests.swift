import Balancing
import CLinux
import Foundation
import LinuxIO
import LoadBalancerModel
import Primitives
import Processes
import ProxyControl
import RuleLanguage
import TestSupport
import Testing

@testable import ClusterAgent

/// Hand-overs that go wrong, follow each other, or take stick tables along.
@Suite(.serialized, .enabled(if: BuiltProxy.program != nil, "needs haven-proxy beside the tests"))
struct LateHandoverTests {
    /// The first connection, once the proxy listens.
    private func first(_ rig: HandoverRig) throws -> HandoverRig.Pair {
        var found: HandoverRig.Pair?
        try waitUntil("the proxy listens") {
            found = rig.connect()
            return found != nil
        }
        return try #require(found)
    }

    /// Replaces the program, and waits until the new one serves.
    private func replace(_ rig: HandoverRig) throws -> ProxyPeer {
        let old = try ProxyPeer(path: rig.controlPath)
        try rig.install()
        #expect(eventually { rig.process != nil && rig.process != old.process })
        return old
    }

    /// Listens where nobody looks, is stopped there, and is found only then.
    private static let stopped = """
        path=$2; shift 2
        PROGRAM --control "$path.early" "$@" &
        until [ -S "$path.early" ]; do sleep 0.01; done
        kill -STOP $!; echo $! >"$0.pid"; mv "$path.early" "$path"; wait
        """

    /// The one never listens, the other one does and says nothing.
    @Test(arguments: ["exec sleep 1000", Self.stopped])
    func `A new program that stays silent is given up, and clients notice nothing`(script: String) throws {
        let rig = try HandoverRig()
        try rig.start()
        let kept = try first(rig)
        let old = try #require(rig.process)
        let built = try #require(BuiltProxy.program)
        try rig.install("#!/bin/sh\n" + script.replacing("PROGRAM", with: built) + "\n")
        var isServed = true
        #expect(
            eventually {
                isServed = isServed && rig.connect()?.isWhole == true
                return !rig.warnings.isEmpty
            }
        )
        let warning = try #require(rig.warnings.first)
        #expect(
            warning.hasPrefix("the new haven-proxy did not take over: it did not answer within 5 s"),
            "\(warning)"
        )
        #expect(isServed && kept.isWhole && rig.process == old)
        if let text = try? String(contentsOfFile: rig.program + ".pid", encoding: .utf8) {
            #expect(eventually { ProgramFile(path: "/proc/\(text.dropLast())/exe") == nil }, "it is left")
        }
        _ = try replace(rig)
        #expect(kept.isWhole && rig.connect() != nil)
    }

    /// The first is always runnable past the time for a start; the others fail once.
    @Test(arguments: [
        "while ((SECONDS < 7)); do :; done",
        #"if mkdir "$0.tried" 2>/dev/null; then exec sleep 1000; fi"#,
        #"if mkdir "$0.tried" 2>/dev/null; then kill -KILL $$; fi"#,
    ])
    func `A new program takes over after a slow or failed start`(script: String) throws {
        let rig = try HandoverRig()
        try rig.start()
        let kept = try first(rig)
        let old = try #require(rig.process)
        let built = try #require(BuiltProxy.program)
        // Without the link, the file would differ from the new process's executable and be started again.
        try rig.install("#!/bin/bash\n\(script)\nln -sf \(built) \"$0\"\nexec \(built) \"$@\"\n")
        try waitUntil("the new process takes over") { rig.process != nil && rig.process != old }
        #expect(eventually { !rig.warnings.contains { $0.contains("did not take over") } })
        #expect(kept.isWhole && rig.connect()?.isWhole == true)
    }

    @Test(arguments: [(true, [0, 5, 25, 105, 425, 1705]), (false, [0])])
    func `Attempts with one file are spaced out and limited`(mayRetry: Bool, expected: [Int]) {
        var watch = ProgramWatch(program: "/bin/sh")
        #expect(watch.newer(than: getpid(), now: .zero) == nil)
        let attempts = (0..<10_000).filter { second in
            let now = Instant.zero + .seconds(1 + second)
            guard let file = watch.newer(than: getpid(), now: now) else { return false }
            watch.refuse(file, reason: "it exited", mayRetry: mayRetry, now: now)
            return true
        }
        #expect(attempts == expected && !watch.willRetry && watch.fault == "it exited")
    }

    @Test
    func `A process is replaced for its threads even if its executable cannot be read`() {
        var watch = ProgramWatch(program: "/bin/sh")
        let found = [(0, true), (1, false), (2, true)].map { second, isResized in
            watch.newer(than: -1, orSame: isResized, now: Instant.zero + .seconds(second)) != nil
        }
        #expect(found == [false, false, true])
    }

    @Test
    func `A new program waits while the old one serves with a certificate that is no longer there`() throws {
        let directory = try TemporaryDirectory()
        let path = "\(directory)/a.pem"
        func renew() throws {
            let make =
                "openssl req -x509 -newkey ed25519 -nodes -days 90 -subj /CN=a.test -keyout - >$0.new && mv $0.new $0"
            #expect(try ChildProcess.run(Invocation("/bin/sh", ["-c", make, path]), timeout: .seconds(20)).isSuccess)
        }
        try renew()
        let rig = try HandoverRig { $0.tls = ListenerTLS(certificates: [path]) }
        try rig.start()
        #expect(
            eventually {
                (try? ProxyClient(path: rig.controlPath, deadline: Clock.monotonic() + .seconds(5)))?.hello.generation
                    ?? 0 > 0
            }
        )
        let old = try #require(rig.process)
        unlink(path)
        #expect(eventually { rig.warnings.contains { $0.contains("keeps its previous certificates") } })
        try rig.install()
        #expect(eventually { rig.process != old || rig.warnings.count == 2 })
        #expect(rig.process == old && rig.warnings.last?.hasPrefix("the new haven-proxy waits") == true)
        try renew()
        #expect(eventually { rig.process != nil && rig.process != old && rig.warnings.isEmpty })
    }

    @Test
    func `Eight replaced processes finish beside the newest, and one more ends the oldest`() throws {
        let rig = try HandoverRig()
        try rig.start()
        var kept = [try first(rig)]
        var former: [ProxyPeer] = []
        for count in 1...8 {
            former.append(try replace(rig))
            #expect(eventually { rig.supervisor?.finishing == count })
            kept.append(try #require(rig.connect()))
            #expect(kept.allSatisfy { $0.isWhole })
        }
        #expect(rig.warnings == Array(repeating: "an earlier haven-proxy is still draining 1 connection", count: 8))
        former.append(try replace(rig))
        #expect(former[0].waitForEnd(deadline: Clock.monotonic() + .seconds(20)))
        var byte: UInt8 = 0
        #expect(haven_poll_one(kept[0].client, Int16(POLLIN), 5000) > 0)
        #expect(haven_recv(kept[0].client, &byte, 1, 0) == -Int(ECONNRESET))
        #expect(kept.dropFirst().allSatisfy { $0.isWhole } && rig.connect()?.isWhole == true)
        for pair in kept { pair.end() }
        for peer in former { #expect(peer.waitForEnd(deadline: Clock.monotonic() + .seconds(20))) }
        #expect(eventually { rig.supervisor?.finishing == nil && rig.warnings.isEmpty })
    }

    @Test(arguments: StickinessKey.allCases)
    func `Whoever stays with a server stays there through hand-overs`(key: StickinessKey) throws {
        let rig = try HandoverRig(servers: 3) {
            $0.balance = .random
            $0.stick = Stickiness(key)
            if key == .rules { $0.changeRules { $0.stickRules = ["match src", "store-request src"] } }
        }
        try rig.start()
        var pairs = [try first(rig)]
        for _ in 0..<2 {
            let old = try ProxyPeer(path: rig.controlPath)
            try rig.install()
            // Some of them come while both processes are there.
            #expect(
                eventually {
                    if let pair = rig.connect() { pairs.append(pair) }
                    return rig.process != old.process
                }
            )
            for _ in 0..<10 { pairs.append(try #require(rig.connect())) }
        }
        #expect(Set(pairs.map(\.index)).count == 1 && pairs.allSatisfy { $0.isWhole })
    }
}
