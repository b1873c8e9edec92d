import AdminAPI
import Foundation
import Lab
import LinuxIO
import Primitives
import Processes
import Testing

extension IntegrationTests {
    @Suite(.serialized, .enabled(if: HeadlessBrowser.program != nil, "needs chromium-headless-shell"), .lab("itdash"))
    struct DashboardTests {
        private static let address = TestCluster.virtualAddress
        /// Names are restricted to letters and digits, but the path of a server's socket is not.
        private static let markup = "/run/<img/src=x/id=injected>&amp;.sock"
        /// More failovers give more measurements; see docs/internals/testing.md.
        private static let failovers = ProcessInfo.processInfo.environment["HAVEN_FAILOVERS"].flatMap(Int.init) ?? 1

        @Test
        func `A browser follows the cluster through the power-off of the virtual IP's holder`() throws {
            let cluster = try TestCluster.current()
            try configure(cluster)
            let forwarder = try ChildProcess(
                Invocation(LabScope.haven, ["lab", "dashboard", "--lab", "itdash", "--port", "0"])
            )
            defer { _ = try? forwarder.stop(.kill) }
            try forwarder.wait(until: Clock.monotonic() + TestCluster.patience) { $0.output.text.hasSuffix("/\n") }
            let url = try #require(forwarder.output.text.split(whereSeparator: \.isWhitespace).last)
            try #require(url.hasPrefix("http://127.0.0.1:"), "\(forwarder.output.text) \(forwarder.errors.text)")
            try cluster.wait("the forwarded port answers") { try answeringNode(at: url) != nil }

            let browser = try HeadlessBrowser(onNetworkOf: cluster.lab.client)
            try cluster.haven("ctl1", "lb", "listener", "set", "web", "stats-uri=/a?stats")
            try cluster.wait("the stats URI answers") {
                try cluster.fetch("http://\(Self.address)/a?stats", ["--fail"]) != nil
            }
            try browser.open("http://\(Self.address)/a?stats")
            try browser.wait(for: "3 of 3 online", in: "#nodes")
            try cluster.haven("ctl1", "lb", "listener", "set", "web", "stats-scope=.")
            try browser.wait("nodes.innerText === '' && stale.innerText === '' && listeners.innerText.includes('web')")

            try browser.open("http://\(Self.address):8404/")
            try browser.wait(for: Self.markup, in: "#listeners")
            #expect(try browser.evaluate("document.querySelectorAll('main img, #injected').length") == "0")
            try browser.wait(for: "VirtualIP", in: "#resources .row")
            try browser.evaluate("(window.row = document.querySelector('#resources .row'), row.focus(), row.click())")

            for count in 1...Self.failovers {
                let holder = try failOver(cluster, browser, number: count)
                try cluster.wait("the forwarded port has followed") { try answeringNode(at: url) == holder }
            }
            #expect(try browser.evaluate("document.activeElement === row && row.ariaExpanded") == "true")
            try showsStaleData(cluster, browser)
            try DashboardViews(browser: browser).check()
            #expect(browser.errors == [])
        }

        private func configure(_ cluster: TestCluster) throws {
            for (index, host) in cluster.lab.specification.hosts.enumerated() {
                try cluster.haven(
                    "ctl1",
                    "stonith",
                    "create",
                    "ipmi-\(host)",
                    "fence_haven_ipmi",
                    "ip=10.99.2.20\(index + 1)",
                    "username=haven",
                    "password=@/etc/haven-lab/\(host).password",
                    "pcmk_host_list=\(host)"
                )
            }
            try cluster.createAddress(Self.address)
            try cluster.haven("ctl1", "lb", "listener", "create", "web", "bind=\(Self.address):80", "mode=http")
            try cluster.haven("ctl1", "lb", "server", "add", "web", "odd", Self.markup, "check")
        }

        /// Cuts the power of the virtual IP's holder, and returns the new one.
        private func failOver(_ cluster: TestCluster, _ browser: HeadlessBrowser, number: Int) throws -> String {
            try browser.wait(for: "3 of 3 online", in: "#nodes")
            let victim = try holder(cluster)
            try browser.wait(for: "from \(victim)", in: "#connection")
            try browser.evaluate(Self.stopwatch(for: victim))
            try cluster.lab.power(.off, victim)

            try browser.wait("window.shownAt > 0")
            let next = try holder(cluster)
            #expect(next != victim)
            try browser.wait(for: "VirtualIP is placed on \(next)", in: "#resources .panel")
            try browser.wait(for: "Complete", in: "#failovers .failover")
            try browser.wait(for: "Fence verified", in: "#failovers .failover")
            try browser.wait(for: "counters restarted", in: "#listeners")
            let delay = try browser.evaluate("shownAt - client.timeline.data.failovers.at(-1).vipAnsweringAt")
            print("dashboard: failover \(number) was on the page \(delay) ms after the virtual IP's return")
            if number < Self.failovers { try cluster.lab.power(.on, victim) }
            return next
        }

        /// Notes when the page is first live from another node, and draws the failover with the VIP's return.
        private static func stopwatch(for victim: String) -> String {
            """
            (window.shownAt = 0, window.previous = document.querySelector('.failover'),
            new MutationObserver((_, observer) => {
              const source = document.querySelector('#connection').textContent;
              const failover = document.querySelector('.failover');
              if (!source.startsWith('Live') || source.endsWith('\(victim)') || failover === previous) return;
              if (!failover.textContent.startsWith('\(victim)') || !failover.querySelector('.vip')) return;
              window.shownAt = Date.now();
              observer.disconnect();
            }).observe(document.body, { subtree: true, childList: true, characterData: true }))
            """
        }

        private func showsStaleData(_ cluster: TestCluster, _ browser: HeadlessBrowser) throws {
            // A real agent that hangs is fenced before its feed is old, so the age is changed on its way to the page.
            try browser.evaluate(
                """
                (window.realFetch = fetch, window.fetch = async (...request) => {
                  const real = await realFetch(...request);
                  const response = new Response(real.status === 304 ? null : real.body, real);
                  if (real.headers.has('Haven-Feed-Age')) response.headers.set('Haven-Feed-Age', 600000);
                  return response;
                })
                """
            )
            try browser.wait(for: "Stale for 10 min. The proxy answers, but its agent", in: "#stale")
            try browser.evaluate("window.fetch = realFetch")
            try browser.wait(for: "Live", in: "#connection")

            try cluster.haven(try holder(cluster), "resource", "disable", "VirtualIP")
            try cluster.wait("the address is gone") { try cluster.owners(of: Self.address).isEmpty }
            try browser.wait(for: "The server does not answer", in: "#stale")
            try browser.wait(for: "last known", in: "#health")
            try browser.wait(for: "VirtualIP", in: "#resources")
        }

        private func holder(_ cluster: TestCluster) throws -> String {
            var owner: String?
            try cluster.wait("a host has the address") {
                owner = try cluster.owners(of: Self.address).first
                return owner != nil
            }
            return try #require(owner)
        }

        private func answeringNode(at url: Substring) throws -> String? {
            let curl = try #require(Invocation.find("curl"))
            let call = Invocation(curl, ["--silent", "--noproxy", "*", "--max-time", "2", url + "api/v1/cluster"])
            let answer = Data(try ChildProcess.run(call, timeout: TestCluster.patience).output.bytes)
            return ((try? JSONSerialization.jsonObject(with: answer)) as? [String: Any])?["node"] as? String
        }
    }
}
