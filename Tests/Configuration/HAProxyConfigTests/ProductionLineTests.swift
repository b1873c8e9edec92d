import HAProxyConfig
import ImportReport
import LoadBalancerModel
import RuleLanguage
import Testing

/// Lines that long production files have.
@Suite
struct ProductionLineTests {
    private func imported(global: String = "", front: String = "", back: String = "") throws -> ImportedProxies {
        let result: ImportedProxies = importFile(
            "global\n \(global)\ndefaults\n mode http\nfrontend web\n bind :80\n default_backend b\n \(front)\n"
                + "backend b\n server s 192.0.2.1:80 check\n \(back)\n"
        )
        try result.expectApplicable()
        return result
    }

    @Test
    func `Large heads and global rates become options of the listener`() throws {
        let result = try imported(
            global: "tune.bufsize 1048576\n tune.http.maxhdr 1000\n maxconnrate 90\n maxsessrate 70",
            front: "rate-limit sessions 80"
        )
        let options = result.options(of: "web")
        #expect(["head-size", "head-fields", "rate-limit-sessions"].map { options[$0] } == ["1048576", "999", "70"])
        #expect(result.lines(.missing).isEmpty)
    }

    @Test
    func `A half-upgraded cluster gets the listeners of the previous release`() {
        var host = HAProxyHost()
        host.protocolLevel = 6
        let text =
            "global\n maxconnrate 9\ndefaults\n mode http\n option httpchk\n http-check send-state\n"
            + "listen web\n bind :80\n option httpchk GET /\n server s 192.0.2.1:80 check\n"
        let result = ImportedProxies(files: [HAProxyFile(name: "haproxy.cfg", text: text)], host: host)
        #expect(result.options(of: "web")["rate-limit-sessions"] == nil && result.lines(.missing) == [2])
    }

    @Test
    func `A backend's buffering is kept only if the frontend's other backends have it too`() throws {
        let option = "option http-buffer-request"
        let alone = try imported(back: option)
        #expect(alone.options(of: "web")["http-buffer-request"] == "true" && alone.lines(.missing).isEmpty)
        let mixed = try imported(
            front: "use_backend c if METH_GET",
            back: "\(option)\nbackend c\n server s 192.0.2.2:80"
        )
        #expect(mixed.options(of: "web")["http-buffer-request"] == nil && mixed.lines(.missing) == [11])
    }

    @Test(arguments: [("", true), ("default-server maxconn 5\n server t 192.0.2.2:80", false)])
    func `A priority is lost only where requests can queue`(back: String, isWhole: Bool) throws {
        let result = try imported(front: "http-request set-priority-class int(1)", back: back)
        #expect(result.lines(.missing).isEmpty == isWhole)
    }

    @Test(arguments: [("/a%/b%%/c", "/a/b%%/c"), ("/a%20b", nil)] as [(String, String?)])
    func `A percent sign before punctuation is dropped, as by HAProxy`(target: String, kept: String?) {
        let result = importFile("listen web\n mode http\n bind :80\n http-request redirect location \(target)\n")
        #expect(result.listeners.first?.rules?.httpRequest == kept.map { ["redirect location \($0)"] })
    }

    @Test(arguments: [("", true), ("if { src 192.0.2.9 }", false)])
    func `A default backend in another mode matters only if clients can reach it`(test: String, isWhole: Bool) {
        let result = importFile(
            "frontend raw\n bind :81\n use_backend t \(test)\n default_backend h\n"
                + "backend t\n server s 192.0.2.1:81\nbackend h\n mode http\n server s 192.0.2.1:80\n"
        )
        #expect(result.lines(.missing).isEmpty == isWhole)
    }
}
