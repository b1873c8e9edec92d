import Balancing
import HTTP1
import ProxyControl

/// Reads and sets a pool's persistence cookie, and records both in the stream's notes.
struct PersistenceCookie {
    /// What the cookies of a request mean for the choice of its server.
    struct Verdict {
        var cookie: ClientCookie = .none
        var reason: PickReason = .noCookie
        /// The server's number; -1 if the balancing algorithm decides.
        var server: Int32 = -1
    }

    /// Where a cookie with dates is assembled.
    private let text: BytePointer = .allocate(capacity: ProxyLimits.cookieBytes)

    func destroy() { text.deallocate() }

    // MARK: Requests

    /// Finds the first cookie that names a usable server.
    @inline(__always)
    static func read(
        _ request: inout RequestHead,
        _ head: ByteView,
        for stream: StreamPointer,
        _ routes: Routes
    ) -> Verdict {
        let verdict: Verdict = request.hasCookie ? scan(&request, head, stream, routes) : Verdict()
        stream.pointee.notes.clientCookie = verdict.cookie
        stream.pointee.notes.serverCookie = .none
        return verdict
    }

    /// Notes that a rule decides instead of the request's cookie.
    static func ignore(_ request: inout RequestHead, _ head: ByteView, for stream: StreamPointer, _ routes: Routes) {
        if read(&request, head, for: stream, routes).cookie != .none { stream.pointee.notes.clientCookie = .unused }
    }

    private static func scan(
        _ request: inout RequestHead,
        _ head: ByteView,
        _ stream: StreamPointer,
        _ routes: Routes
    ) -> Verdict {
        let pool: PoolPointer = routes.pool(of: stream)
        let rows: UnsafeBufferPointer<ServerRow> = routes.rows(pool)
        let (name, allText): (ByteView, ByteView) = (routes.text(pool.pointee.cookieName), routes.allText)
        var verdict: Verdict = Verdict()
        var position: CookieScan.Position = CookieScan.Position()
        while let value = CookieScan.next(name.span, in: &request, head.span, &position) {
            let part: Range<Int> = CookieScan.server(in: value, before: pool.pointee.cookie.delimiter, head.span)
            if let expired = checkDates(head, part.upperBound..<value.upperBound, stream, pool) {
                verdict = expired
                continue
            }
            let wanted: ByteView = ByteView(rebasing: head[part])
            switch Selection.byCookie(wanted.span, rows.span, text: allText.span) {
            case .unknown: if verdict.cookie == .none { verdict = Verdict(cookie: .invalid, reason: .unknownCookie) }
            case .unusable: verdict = Verdict(cookie: .down, reason: .cookieServerDown)
            case .server(let row):
                let server: Int32 = routes.serverNumber(pool, row: row)
                return rows[row].isForced
                    ? Verdict(cookie: .down, reason: .persist, server: server)
                    : Verdict(cookie: .valid, reason: .cookie, server: server)
            }
        }
        return verdict
    }

    /// Stores the dates of a cookie, or returns the verdict if it has expired.
    @inline(__always)
    private static func checkDates(
        _ head: ByteView,
        _ range: Range<Int>,
        _ stream: StreamPointer,
        _ pool: PoolPointer
    ) -> Verdict? {
        stream.pointee.notes.dates = CookieDates()
        guard !range.isEmpty, pool.pointee.cookie.mode != .prefix else { return nil }
        let dates: CookieDates = CookieDates(reading: head.span, range)
        let rule: CookieRule = pool.pointee.cookie
        switch dates.age(now: wallClockSeconds(), maxIdle: rule.maxIdle, maxLife: rule.maxLife) {
        case .idle: return Verdict(cookie: .expired, reason: .cookieExpired)
        case .old: return Verdict(cookie: .old, reason: .cookieTooOld)
        case .fresh:
            stream.pointee.notes.dates = dates
            return nil
        }
    }

    // MARK: Responses

    /// Decides what becomes of a cookie of the same name that the server has set.
    static func treatServersCookie(for stream: StreamPointer, _ routes: Routes) -> ResponseCookie {
        let treatment: ResponseCookie = routes.pool(of: stream).pointee.cookie.responseTreatment(
            isDirect: stream.has(.followsCookie),
            hasValue: routes.server(of: stream).pointee.cookieValue.count > 0
        )
        switch treatment {
        case .untouched: stream.pointee.notes.serverCookie = .provided
        case .removed: stream.pointee.notes.serverCookie = .deleted
        case .replaced, .prefixed: stream.pointee.notes.serverCookie = .rewritten
        }
        return treatment
    }

    /// The value of the Set-Cookie header that the proxy adds; empty for none.
    func setCookieValue(for stream: StreamPointer, _ routes: Routes) -> ByteView {
        let rule: CookieRule = routes.pool(of: stream).pointee.cookie
        let server: ServerPointer = routes.server(of: stream)
        let isDirect: Bool = stream.has(.followsCookie)
        let dates: CookieDates = stream.pointee.notes.dates
        let isDated: Bool = rule.maxIdle > 0 || rule.maxLife > 0
        // Reading the clock is avoided where no dates are involved.
        let now: Int64 = isDated || dates.last > 0 ? wallClockSeconds() : 0
        let inserts: Bool = rule.inserts(
            isDirect: isDirect,
            isStale: isDirect && dates.isStale(now: now, maxIdle: rule.maxIdle, maxLife: rule.maxLife),
            isPost: stream.pointee.method == .post,
            appSets: stream.pointee.notes.serverCookie == .provided
        )
        guard inserts else { return ByteView(start: nil, count: 0) }
        stream.pointee.notes.serverCookie = isDirect && server.pointee.cookieValue.count > 0 ? .updated : .inserted
        let whole: ByteView = routes.text(server.pointee.setCookie)
        let beforeDates: Int = Int(server.pointee.beforeDates)
        guard isDated, beforeDates > 0 else { return whole }
        var writer: HeadWriter = HeadWriter(base: text, capacity: ProxyLimits.cookieBytes)
        writer.append(whole.span, 0..<beforeDates)
        CookieDates.append(now: now, hasLife: rule.maxLife > 0, first: isDirect ? dates.first : 0, into: &writer)
        writer.append(whole.span, beforeDates..<whole.count)
        // `PlanLimits` ensures that it fits. Without the cookie, the client would only be balanced again.
        return ByteView(start: text, count: writer.overflowed ? 0 : writer.count)
    }
}
