import HTTP1
import RuleLanguage

/// The position among the values of a fetch that has several, such as a header.
struct SampleCursor {
    /// The next header, or how many values were taken.
    var index: Int = 0
    /// What is left of the list that is being read.
    var rest: Text?
}

/// Fetches values from the message and the connection.
struct Sampler {
    let host: any RuleHost
    var arena: Arena = Arena()
    var message: Message = Message()
    var memo: RequestMemo = RequestMemo()
    /// The numbers of the listener, of its chosen pool, and of the one whose rules are running.
    var listener: Int32 = 0
    var pool: Int32 = 0
    var owner: Int32 = 0
    /// In TCP mode, what the client has sent so far.
    var payload: Text = 0..<0
    /// Whether a fetch found the payload incomplete.
    var needsBytes: Bool = false
    /// Whether a rule may wait for more of the client's bytes.
    var mayWait: Bool = false
    /// How paths are read at the moment: an index in `PathReading.all`, or -1 for literally.
    var reading: Int = -1

    private static let hostHeader: [UInt8] = Array("host".utf8)
    private static let cookieHeader: [UInt8] = Array("cookie".utf8)
    private static let setCookieHeader: [UInt8] = Array("set-cookie".utf8)
    private static let authorizationHeader: [UInt8] = Array("authorization".utf8)
    private static let basicScheme: [UInt8] = Array("basic ".utf8)

    init(host: any RuleHost) { self.host = host }

    /// The next value for a condition, which tries all values of a fetch.
    mutating func next(_ expression: CompiledExpression, _ cursor: inout SampleCursor, path: Text) -> Sample? {
        switch expression.fetch {
        case .header(let selector) where selector.occurrence == nil:
            return nextValue(expression.argument, selector, &cursor).map(Sample.text)
        case .headerAddress(let selector) where selector.occurrence == nil:
            while let value: Text = nextValue(expression.argument, selector, &cursor) {
                if let address: HostAddress = HostAddress(value, in: arena) { return .address(address) }
            }
            return nil
        case .headerInteger(let selector) where selector.occurrence == nil:
            return nextValue(expression.argument, selector, &cursor).map(integer)
        case .cookie: return nextCookie(expression.argument, &cursor).map(Sample.text)
        case .responseCookie: return nextSetCookie(expression.argument, &cursor).map(Sample.text)
        case .urlParameter: return nextParameter(expression.argument, &cursor).map(Sample.text)
        case .groups:
            guard let groups: [String] = user(among: expression.users)?.groups, cursor.index < groups.count else {
                return nil
            }
            cursor.index += 1
            return .text(arena.append(Array(groups[cursor.index - 1].utf8)))
        default:
            cursor.index += 1
            return cursor.index == 1 ? single(expression, path: path) : nil
        }
    }

    /// The one value for a format: the last of a header or cookie, and the first of a URL parameter.
    mutating func single(_ expression: CompiledExpression, path: Text) -> Sample? {
        var cursor: SampleCursor = SampleCursor()
        switch expression.fetch {
        case .header(let selector): return value(expression.argument, selector).map(Sample.text)
        case .headerInteger(let selector): return value(expression.argument, selector).map(integer)
        case .headerAddress(let selector):
            return value(expression.argument, selector).flatMap { HostAddress($0, in: arena) }.map(Sample.address)
        case .headerCount(let selector):
            return message.kind == .none ? nil : .integer(Int64(count(expression.argument, selector)))
        case .cookie, .responseCookie:
            var last: Sample?
            while let value: Sample = next(expression, &cursor, path: path) { last = value }
            return last
        case .urlParameter: return nextParameter(expression.argument, &cursor).map(Sample.text)
        case .isAuthenticated: return .boolean(user(among: expression.users) != nil)
        case .groups: return user(among: expression.users).map { .text(arena.append(Array($0.name.utf8))) }
        case .url, .path, .pathAndQuery, .base: return target(expression.fetch, path: path).map(Sample.text)
        case .query: return message.query.map(Sample.text)
        case .method: return memo.method(in: &arena).map(Sample.text)
        case .version where message.kind == .request && host.isHTTP2: return .text(arena.append(literal: "2.0"))
        case .version:
            return message.kind == .none ? nil : .text(arena.append(literal: message.minorVersion == 1 ? "1.1" : "1.0"))
        case .status: return message.kind == .response ? .integer(Int64(message.status)) : nil
        case .helloServerName, .helloType, .isHTTP: return inspect(expression.fetch)
        case .uniqueID: return memo.id(in: &arena).map(Sample.text)
        case .text: return .text(arena.append(expression.argument))
        case .integer(let number): return .integer(number)
        case .boolean(let value): return .boolean(value)
        case .source: return host.source.map { .address($0.address) }
        case .destination: return host.destination.map { .address($0.address) }
        case .sourcePort: return host.source.map { .integer(Int64($0.port)) }
        case .destinationPort: return host.destination.map { .integer(Int64($0.port)) }
        case .isTLS: return .boolean(host.isTLS)
        case .serverName: return host.serverName.map { .text(arena.append($0)) }
        case .usableServers(nil): return .integer(Int64(host.usableServers(in: owner)))
        case .usableServers:
            let name: [UInt8] = expression.argument
            guard let number: Int32 = host.number(ofOwnerNamed: name.span) else { return nil }
            return .integer(Int64(host.usableServers(in: number)))
        case .listenerName: return .text(arena.append(host.name(of: listener)))
        case .poolName: return .text(arena.append(host.name(of: pool)))
        case .chosenServerName: return host.chosenServerName.map { .text(arena.append($0)) }
        case .hostName: return .text(arena.append(host.hostName))
        case .seconds: return .integer(host.wallClock / 1000)
        case .milliseconds: return .integer(host.wallClock % 1000)
        case .processID: return .integer(host.processID)
        case .uuid: return .text(uuid())
        case .counter, .variable, .tls, .headerBlock, .baseAndSource, .isServerUp, .hasWaited, .payloadLength:
            return stateValue(expression, path: path)
        case .requestCounter:
            let number: UInt32 = memo.number ?? host.nextRequestNumber()
            memo.number = number
            return .integer(Int64(number))
        }
    }

    // MARK: Headers

    /// The whole value of the first header of that name.
    func firstHeader(_ name: [UInt8]) -> Text? {
        message.headers.first { arena.equals($0.name, lowercase: name) }?.value
    }

    var hostValue: Text? { firstHeader(Self.hostHeader) }

    private func nextHeader(_ name: [UInt8], _ cursor: inout SampleCursor) -> Text? {
        while cursor.index < message.headers.count {
            let header: Message.Header = message.headers[cursor.index]
            cursor.index += 1
            if name.isEmpty || arena.equals(header.name, lowercase: name) { return header.value }
        }
        return nil
    }

    private func nextValue(_ name: [UInt8], _ selector: HeaderSelector, _ cursor: inout SampleCursor) -> Text? {
        guard selector.message == .current || (selector.message == .response) == (message.kind == .response) else {
            return nil
        }
        guard selector.splitsAtCommas else { return nextHeader(name, &cursor) }
        if cursor.rest == nil { cursor.rest = nextHeader(name, &cursor) }
        return arena.nextElement(of: &cursor.rest)
    }

    private func count(_ name: [UInt8], _ selector: HeaderSelector) -> Int {
        var cursor: SampleCursor = SampleCursor()
        var count: Int = 0
        while nextValue(name, selector, &cursor) != nil { count += 1 }
        return count
    }

    private func value(_ name: [UInt8], _ selector: HeaderSelector) -> Text? {
        var wanted: Int = selector.occurrence ?? -1
        if wanted <= 0 { wanted = count(name, selector) + 1 + min(wanted, -1) }
        var cursor: SampleCursor = SampleCursor()
        while wanted > 0, let value: Text = nextValue(name, selector, &cursor) {
            if wanted == 1 { return value }
            wanted -= 1
        }
        return nil
    }

    private func integer(_ text: Text) -> Sample { .integer(Sample.text(text).integer(in: arena) ?? 0) }

    private func nextCookie(_ name: [UInt8], _ cursor: inout SampleCursor) -> Text? {
        while message.kind == .request {
            if cursor.rest == nil { cursor.rest = nextHeader(Self.cookieHeader, &cursor) }
            guard let pair: Text = arena.nextElement(of: &cursor.rest, isCookie: true) else { return nil }
            guard let sign: Int = arena.firstIndex(of: "=", in: pair) else { continue }
            if name.isEmpty || arena.equals(arena.trimmed(pair.lowerBound..<sign), name) {
                return arena.trimmed((sign + 1)..<pair.upperBound)
            }
        }
        return nil
    }

    /// Only the first pair of a `Set-Cookie` header is a cookie; the others are its attributes.
    private func nextSetCookie(_ name: [UInt8], _ cursor: inout SampleCursor) -> Text? {
        while message.kind == .response, let header: Text = nextHeader(Self.setCookieHeader, &cursor) {
            var rest: Text? = header
            guard let pair: Text = arena.nextElement(of: &rest, isCookie: true),
                let sign: Int = arena.firstIndex(of: "=", in: pair),
                arena.equals(arena.trimmed(pair.lowerBound..<sign), name)
            else { continue }
            return arena.trimmed((sign + 1)..<pair.upperBound)
        }
        return nil
    }

    /// The user whose Basic credentials (RFC 7617) the request has.
    private mutating func user(among users: [UserList.User]) -> UserList.User? {
        guard message.kind == .request, let value: Text = firstHeader(Self.authorizationHeader),
            arena.equals(value.prefix(Self.basicScheme.count), lowercase: Self.basicScheme),
            let pair: Text = arena.base64Decoded(arena.trimmed(value.dropFirst(Self.basicScheme.count))),
            let colon: Int = arena.firstIndex(of: ":", in: pair)
        else { return nil }
        let name: ArraySlice<UInt8> = arena.storage[pair.lowerBound..<colon]
        guard let user: UserList.User = users.first(where: { $0.name.utf8.elementsEqual(name) }) else { return nil }
        return host.accepts(arena.storage.span.extracting((colon + 1)..<pair.upperBound), for: user) ? user : nil
    }

    // MARK: Targets

    /// Whether the request's target is a path: those of `OPTIONS *` and CONNECT are not.
    var hasPath: Bool { message.kind == .request && message.path.first.map { arena[$0] } == UInt8(ascii: "/") }

    mutating func target(_ fetch: Fetch, path: Text) -> Text? {
        guard message.kind == .request, hasPath || fetch == .url || fetch == .base else { return nil }
        if case .path = fetch { return path }
        let start: Int = arena.end
        if case .base = fetch, let host: Text = hostValue { arena.copy(host) }
        if hasPath || fetch == .url { arena.copy(path) }
        if fetch != .base, let query: Text = message.query {
            arena.append(literal: "?")
            arena.copy(query)
        }
        return start..<arena.end
    }

    private func nextParameter(_ name: [UInt8], _ cursor: inout SampleCursor) -> Text? {
        if cursor.index == 0 { (cursor.index, cursor.rest) = (1, message.query) }
        while let rest: Text = cursor.rest {
            let stop: Int? = rest.first { arena[$0].isOne(of: "&;") }
            cursor.rest = stop.map { ($0 + 1)..<rest.upperBound }
            let pair: Text = rest.lowerBound..<(stop ?? rest.upperBound)
            guard let sign: Int = arena.firstIndex(of: "=", in: pair) else { continue }
            if name.isEmpty || arena.equals(pair.lowerBound..<sign, name) { return (sign + 1)..<pair.upperBound }
        }
        return nil
    }

    // MARK: Others

    private mutating func inspect(_ fetch: Fetch) -> Sample? {
        if fetch == .isHTTP {
            guard message.kind == .none else { return .boolean(true) }
            var head: RequestHead = RequestHead(requiresHost: false)
            switch head.read(arena.storage.span.extracting(payload)) {
            case .complete: return .boolean(true)
            case .incomplete: needsBytes = true
            case .refused: break
            }
            return .boolean(false)
        }
        guard message.kind == .none else { return nil }
        switch ClientHello(payload, in: &arena) {
        case .complete(let type, let serverName):
            return fetch == .helloType ? .integer(Int64(type)) : serverName.map(Sample.text)
        case .incomplete: needsBytes = true
        case .absent: break
        }
        return nil
    }

    /// Version 4 (RFC 9562 §5.4).
    private mutating func uuid() -> Text {
        let high: UInt64 = host.nextRandom() & ~0xF000 | 0x4000
        let low: UInt64 = host.nextRandom() >> 2 | 1 << 63
        let bits: UInt128 = UInt128(high) << 64 | UInt128(low)
        let start: Int = arena.end
        for digit in 0..<32 {
            if digit == 8 || digit == 12 || digit == 16 || digit == 20 { arena.append(literal: "-") }
            let value: UInt8 = UInt8(truncatingIfNeeded: bits >> (124 - 4 * digit)) & 0xF
            arena.append(value < 10 ? 0x30 + value : 0x57 + value)
        }
        return start..<arena.end
    }
}
