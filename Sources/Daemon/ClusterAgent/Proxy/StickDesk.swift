import Balancing
import LinuxIO
import LoadBalancerModel
import Primitives
import ProxyControl
import Synchronization

/// This node's copy of all stick tables, between its proxy and the other nodes.
///
/// The thread that talks to the proxy and the core thread share it; neither waits for anybody while it has the lock.
///
/// The tables travel beside the replicated log and not in it. All clients of a virtual IP come through the one node that has
/// it, so that node's table alone decides where they go, and two servers at once are impossible whatever others believe. An
/// entry in the log would need a quorum for each new client, and at the very moment when the one server of a database has to
/// be replaced, perhaps together with the leader. What the others get is for the time when the address is theirs: by then the
/// epoch under which they have it, which does come from the log, makes their word the newest.
final class StickDesk: Sendable {
    private let mirrors = Mutex<[String: StickMirror]>([:])
    /// Called when the proxy has said something new.
    private let tell: @Sendable () -> Void

    init(tell: @escaping @Sendable () -> Void = {}) { self.tell = tell }

    /// Keeps tables for these listeners, as their configuration says.
    func follow(_ listeners: [PlannedListener]) {
        mirrors.withLock { mirrors in
            let sticking = listeners.filter { $0.listener.stick != nil }
            let names = Set(sticking.map(\.listener.name))
            for name in mirrors.keys where !names.contains(name) { mirrors[name] = nil }
            for planned in sticking {
                guard let stick = planned.listener.stick else { continue }
                let (size, expire) = (stick.size ?? Stickiness.usualSize, stick.lifetime?.duration)
                mirrors[planned.listener.name, default: StickMirror(size: size)].configure(size: size, expire: expire)
                mirrors[planned.listener.name]?.hold(under: planned.stickEpoch)
            }
        }
    }

    // MARK: The proxy

    /// Tells a process that knows nothing what the one before it knew: before its plan, and so before its first client.
    func teach(_ client: ProxyClient, patience: Duration) throws(ProxyControlError) {
        resendToProxy()
        while try exchange(with: client, wantsAll: false, patience: patience) {}
    }

    /// Makes the next exchanges send all entries again.
    func resendToProxy() {
        mirrors.withLock { mirrors in for name in mirrors.keys { mirrors[name]?.restart(.proxy) } }
    }

    /// Tells the proxy what is new elsewhere, and takes in what is new there.
    ///
    /// - Parameters:
    ///   - client: The proxy.
    ///   - wantsAll: Whether this agent has just started, and knows nothing of what the proxy knows.
    ///   - patience: How long the proxy may take.
    ///   - hear: Gets what it said.
    /// - Returns: Whether there may be more to tell it.
    /// - Throws: When it does not answer.
    @discardableResult
    func exchange(
        with client: ProxyClient,
        wantsAll: Bool,
        patience: Duration,
        hear: ([String]) -> Void = { _ in }
    ) throws(ProxyControlError) -> Bool {
        let (batches, isEmpty) = mirrors.withLock { mirrors in
            let now = Clock.monotonic()
            return (mirrors.keys.compactMap { mirrors[$0]?.batch(for: .proxy, of: $0, now: now) }, mirrors.isEmpty)
        }
        if isEmpty { return false }
        let update = StickUpdate(batches: batches.map(\.text), wantsAll: wantsAll)
        let news = try client.exchangeSticks(update, deadline: Clock.monotonic() + patience)
        mirrors.withLock { mirrors in
            for batch in batches { mirrors[batch.listener]?.taken(by: .proxy, upTo: batch.upTo) }
        }
        take(news)
        hear(news.batches)
        return mirrors.withLock { $0.values.contains { $0.isBehind(.proxy) } }
    }

    /// Tells the proxy that took over what the one before it learnt until it took no more clients, or all that it knows.
    func relay(
        from former: ProxyClient,
        to client: ProxyClient,
        patience: Duration,
        tellsAll: Bool = false
    ) throws(ProxyControlError) {
        var question = StickUpdate(batches: [], wantsAll: tellsAll)
        while true {
            let news = try former.exchangeSticks(question, deadline: Clock.monotonic() + patience)
            if news.batches.isEmpty { return }
            take(news)
            let update = StickUpdate(batches: news.batches, wantsAll: false)
            take(try client.exchangeSticks(update, deadline: Clock.monotonic() + patience))
            question.wantsAll = false
        }
    }

    /// Takes in what this node's proxy knows.
    private func take(_ news: StickNews) {
        let isNew = mirrors.withLock { mirrors in
            let now = Clock.monotonic()
            var isNew = false
            for batch in news.batches.compactMap({ try? StickBatch(text: $0) })
            where mirrors[batch.listener]?.take(batch.records, isOwn: true, now: now) == true {
                isNew = true
            }
            return isNew
        }
        if isNew { tell() }
    }

    // MARK: Other nodes

    /// Takes in what another node knows.
    ///
    /// - Returns: Whether it may have the receipt; not for a listener that this node has not heard of yet.
    func take(_ batch: StickBatch, now: Instant) -> Bool {
        mirrors.withLock { $0[batch.listener]?.take(batch.records, isOwn: false, now: now) != nil }
    }

    /// Another node has taken a batch.
    func taken(_ listener: String, upTo: UInt64, by node: NodeID) {
        mirrors.withLock { $0[listener]?.taken(by: .node(node), upTo: upTo) }
    }

    /// Another node's agent started anew.
    func restart(_ node: NodeID) {
        mirrors.withLock { mirrors in for name in mirrors.keys { mirrors[name]?.restart(.node(node)) } }
    }

    /// What another node is to be told now, and whether its receipt is still to come.
    func batches(for node: NodeID, now: Instant) -> (batches: [StickBatch], isBehind: Bool) {
        mirrors.withLock { mirrors in
            let batches = mirrors.keys.sorted().compactMap { mirrors[$0]?.batch(for: .node(node), of: $0, now: now) }
            return (batches, mirrors.values.contains { $0.isBehind(.node(node)) })
        }
    }

    // MARK: Operators

    /// The entries of a listener, the newest first.
    func entries(of listener: String) -> [StickRecord] {
        mirrors.withLock { $0[listener]?.entries(now: Clock.monotonic()) ?? [] }
    }

    /// Adds entries that supersede the present ones, on all nodes; false if the listener has no table.
    func store(_ servers: [StickKey: UInt64], in listener: String) -> Bool {
        let isKnown: Bool = mirrors.withLock { mirrors in
            let now: Instant = Clock.monotonic()
            var version: StickVersion = mirrors[listener]?.entries(now: now).map(\.version).max() ?? StickVersion()
            version.count += 1
            let records: [StickRecord] = servers.map { StickRecord(key: $0, server: $1, version: version, age: 0) }
            return mirrors[listener]?.take(records, isOwn: true, now: now) != nil
        }
        if isKnown { tell() }
        return isKnown
    }

    /// Takes entries out, on all nodes; how many.
    func clear(_ listener: String, _ key: StickKey?) -> Int {
        let count = mirrors.withLock { $0[listener]?.clear(key, now: Clock.monotonic()) ?? 0 }
        if count > 0 { tell() }
        return count
    }
}
