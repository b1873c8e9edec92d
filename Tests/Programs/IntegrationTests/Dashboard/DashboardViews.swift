import Testing

/// Draws the views of an open dashboard from prepared documents, in an element of their own.
struct DashboardViews {
    let browser: HeadlessBrowser

    func check() throws {
        try run(
            """
            window.sample = document.body.appendChild(document.createElement('div'));
            window.draw = (view) => (patch(sample, view), sample.innerText.replace(/\\s+/g, ' '));
            window.openRow = () => sample.querySelector('button.row').click();
            """
        )
        try listenerIncludesItsPools()
        try namesWrapAtSeparators()
        try eventsFoldUnderTheirCause()
        try problemsShowCauseAndRemedy()
        try doubtsAreNotShownAsFacts()
        try equalForecastsAreJoined()
    }

    private func listenerIncludesItsPools() throws {
        let text = try run(
            """
            const entry = (name, rest) => ({
              name, mode: 'http', binds: [], servers: [], connections: 0, queued: 0, requests: 0, errors: 0,
              latencySum: 0, latencyCount: 0, ...rest,
            });
            const pool = (name, health, latencySum, latencyCount) => entry(name, {
              isPool: true, latencySum, latencyCount,
              servers: [entry(`${name}1`, { health, state: 'ready', weight: 1 })],
            });
            const at = (n) => ({ node: 'a', generatedAt: 1000 * n, listeners: [
              entry('front', { pools: ['api', 'images'] }),
              pool('api', 'up', 30 * n, 3 * n), pool('images', 'down', 50 * n, n), pool('unused', 'up', 0, 0),
            ] });
            const rates = new RateHistory();
            for (const n of [1, 2]) rates.add(at(n), 1000 * n);
            draw(listenersView({ statistics: at(2), statisticsAt: Date.now(), rates }));
            return ['button .name', 'button .state.critical', 'button .latency .value', '.server .name']
              .map((selector) => [...sample.querySelectorAll(selector)].map((each) => each.innerText)).join('; ');
            """
        )
        #expect(text == "front,unused; 1 of 2 up; 20 ms,–; images1,api1")
    }

    private func namesWrapAtSeparators() throws {
        let lines = try run(
            """
            sample.style.width = '16ch';
            draw(prose('prometheus_alertmanager_external'));
            const texts = [...sample.querySelector('.word').childNodes].filter((node) => node.data);
            const range = new Range();
            const lines = texts.map((node) => (range.selectNode(node), node.data + range.getClientRects().length));
            sample.style.width = '';
            return lines;
            """
        )
        #expect(lines == "prometheus_1,alertmanager_1,external1")
    }

    private func eventsFoldUnderTheirCause() throws {
        let closed = try run(
            """
            const events = [
              ['early', 'lost'], ['lost'], ['outage', 'early', 'critical'], ['orphan', 'expired'], ['loop', 'loop'],
            ].map(([id, cause, severity = 'info']) => ({ id, message: id, cause, severity, time: 0 }));
            window.drawEvents = () => draw(eventsView({ timeline: { events } })).replace(/[-\\d:.]{8,} /g, '');
            return drawEvents();
            """
        )
        #expect(closed == "Events Newest first loop orphan lost 2 related events 1 critical")
        let found = try run("choices.filter = 'early'; try { return drawEvents() } finally { choices.filter = '' }")
        #expect(found == "Events Newest first lost 1 related event early")
        #expect(try run("drawEvents(); openRow(); return drawEvents()") == closed + " outage early")
    }

    private func problemsShowCauseAndRemedy() throws {
        let text = try run(
            """
            const problems = [
              { level: 'critical', message: 'not served', cause: '<b>no key</b>', remedy: 'load it' },
              { level: 'warning', message: 'not ready: no proxy', cause: 'no proxy', remedy: 'install it' },
            ];
            return draw(healthView({ cluster: { ...client.cluster.data, health: { level: 'critical', problems } } }));
            """
        )
        #expect(text.contains("not served Cause <b>no key</b> Remedy load it not ready: no proxy Remedy install it"))
    }

    private func doubtsAreNotShownAsFacts() throws {
        let text = try run(
            """
            const resource = { name: 'db', state: 'blocked', isUnconfirmed: true, enabled: true, failures: [] };
            const failover = { detectedAt: 1, fenceVerifiedAt: 2, isFenceConfirmed: true, resources: [] };
            const nodes = [{ ...client.cluster.data.nodes[0], state: 'fenced', isConfirmedOff: true }];
            const cluster = { ...client.cluster.data, nodes, resources: [resource] };
            return draw(resourcesView({ cluster })) + draw(nodesView({ cluster })) +
              draw(failoverView(failover, 3));
            """
        )
        #expect(text.contains("UNKNOWN (may still run)") && text.contains("Confirmed off"), "\(text)")
        #expect(!text.contains("Stopped") && !text.contains("verified"), "\(text)")
        #expect(text.contains("OFFLINE (confirmed off)") && !text.contains("(fenced)"), "\(text)")
    }

    private func equalForecastsAreJoined() throws {
        let text = try run(
            """
            const row = (kind, subject, title, reason) => ({
              kind, subject, title, continues: !reason, gaps: reason ? [{ services: 'db', reason }] : [],
            });
            const survival = ['n1', 'n2', 'n10'].flatMap((node) => [
              row('node', node, node, node === 'n10' && 'it is pinned'),
              row('node-with-bmc', node, `${node} with its BMC`, `${node} cannot be fenced`),
              row('all-but-one', node, `all nodes but ${node}`, 'no quorum'),
            ]);
            return draw(survivalView({ cluster: { ...client.cluster.data, survival } }));
            """
        )
        for part in ["Loss of n1 or n2 continues", "n1, n2 or n10 with its BMC", "NODE cannot", "Loss of n10 Ends"] {
            #expect(text.contains(part), "\(text)")
        }
        #expect(text.contains("several nodes") && !text.contains("no quorum"), "\(text)")
    }

    @discardableResult
    private func run(_ statements: String) throws -> String { try browser.evaluate("(() => { \(statements) })()") }
}
