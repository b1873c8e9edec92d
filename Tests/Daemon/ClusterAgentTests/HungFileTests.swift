import Dispatch
import Glibc
import LinuxIO
import LoadBalancerModel
import Primitives
import ProxyControl
import ReplicatedState
import Synchronization
import TestSupport
import Testing

@testable import ClusterAgent

@Suite
struct HungFileTests {
    /// Files whose content is the present version; reading `/nfs` blocks while the mount hangs.
    private final class Files: Sendable {
        let version: Mutex<Int> = Mutex(1)
        let hang: DispatchGroup = DispatchGroup()

        func loader() -> CertificateLoader {
            CertificateLoader { [self] use, _ in
                if use.paths == ["/nfs"] { hang.wait() }
                return .bind(PlannedTLS(certificates: [PlannedFile(path: "", content: "\(version.withLock { $0 })")]))
            } changed: {
            }
        }
    }

    private func contents(_ loader: CertificateLoader) -> [String]? {
        let listeners = ["/nfs", "/local"].map { path in
            var listener = Listener(name: path, binds: [Endpoint(address: .unspecified, port: 443)], mode: .tcp)
            listener.tls = ListenerTLS(certificates: [path])
            return PlannedListener(listener)
        }
        _ = loader.poll(now: Clock.monotonic())
        return loader.complete(ProxyView(listeners: listeners), ticketKeys: [], now: Clock.monotonic())?
            .flatMap { $0.tls?.certificates ?? [] }.map { $0.fault ?? $0.content.exposed }
    }

    @Test(arguments: [false, true])
    func `A certificate that hangs keeps its last content, and the others are still renewed`(wasRead: Bool) {
        let files = Files()
        let loader = files.loader()
        defer { loader.shutDown() }
        if wasRead { #expect(eventually { contents(loader) == ["1", "1"] }) }
        files.hang.enter()
        #expect(eventually { contents(loader) != nil && loader.findings.map(\.message) == ["reading /nfs hangs"] })
        files.version.withLock { $0 = 2 }
        #expect(eventually { contents(loader) == [wasRead ? "1" : "reading it has timed out", "2"] })
        files.hang.leave()
        #expect(eventually { contents(loader) == ["2", "2"] && loader.findings.isEmpty })
    }

    @Test
    func `A call that hangs times out, is not started twice, and hands its late result to a retry`() {
        let (calls, gate) = (BlockingCalls<String, Int>(timeout: .milliseconds(10)), DispatchSemaphore(value: 0))
        for attempt in 1...2 {
            let error = #expect(throws: SystemError.self) {
                try calls.run("hung", subject: "/nfs") {
                    gate.wait()
                    return attempt
                }
            }
            #expect(error?.code == ETIMEDOUT)
        }
        #expect(eventually { (try? calls.run("other", subject: "/local") { 7 }) == 7 })
        gate.signal()
        #expect(eventually { (try? calls.run("hung", subject: "/nfs") { 3 }) == 1 })
    }
}
