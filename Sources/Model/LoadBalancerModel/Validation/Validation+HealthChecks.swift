import ByteRegex
import ConfigurationSchema
import Primitives

extension Findings {
    /// The parts of an HTTP check beyond method, target, Host and status.
    mutating func checkRequest(_ check: HTTPCheck, _ place: ConfigurationPlace) {
        let at = place.at("http-check")
        let headers = check.headers ?? []
        checkCount(headers.count, ConfigurationLimits.checkHeaders, at)
        for header in headers {
            if !header.name.isToken || header.name.utf8.count > NameRule.longest {
                add(at, "\"\(header.name)\" is not a valid header name")
            }
            if !header.value.utf8.allSatisfy({ (0x20...0x7E).contains($0) || $0 == 0x09 }) {
                add(at, "the value of header \"\(header.name)\" may contain only visible ASCII and blanks")
            }
            checkText(header.value, "the value of header \"\(header.name)\"", at)
            if ["content-length", "transfer-encoding"].contains(header.name.lowercased()) {
                add(at, "header \"\(header.name)\" is set by the check itself", remedy: "remove it")
            }
        }
        if let body = check.body { checkText(body, "the body", at) }
        let hasHost = check.host != nil || headers.contains { $0.name.lowercased() == "host" }
        if check.version == .http11, !hasHost {
            add(place.at("httpchk"), "an HTTP/1.1 check requires a Host header", remedy: "set httpchk-host=NAME")
        }
        checkExpectations(check, at)
    }

    private mutating func checkExpectations(_ check: HTTPCheck, _ place: ConfigurationPlace) {
        let rules = check.expect ?? []
        checkCount(rules.count, ConfigurationLimits.checkRules, place)
        var looksAtBody = false
        for rule in rules {
            switch rule.subject {
            case .status(let ranges): checkStatus(ranges, place)
            case .statusPattern(let text): checkPattern(text, place)
            case .string(let text):
                checkNeedle(Array(text.utf8), place)
                looksAtBody = true
            case .pattern(let text):
                checkPattern(text, place)
                looksAtBody = true
            }
        }
        if looksAtBody, check.method == "HEAD" {
            add(place, "a response to HEAD has no body to match", remedy: "set httpchk='GET \(check.uri)'")
        }
    }

    /// Ranges of status codes.
    mutating func checkStatus(_ ranges: [StatusRange], _ place: ConfigurationPlace) {
        checkCount(ranges.count, ConfigurationLimits.statusRanges, place)
        for range in ranges {
            let limits = ConfigurationLimits.statusCode
            if !limits.contains(range.first) || !limits.contains(range.last) || range.first > range.last {
                add(place, "\(range) is not a valid range of status codes", remedy: "use 100 to 599, lowest first")
            }
        }
    }

    private mutating func checkPattern(_ text: String, _ place: ConfigurationPlace) {
        do throws(BytePatternError) {
            _ = try BytePattern(text)
        } catch {
            add(place, "the regular expression \"\(text)\" \(error)")
        }
    }

    private mutating func checkNeedle(_ bytes: [UInt8], _ place: ConfigurationPlace) {
        if bytes.isEmpty { add(place, "an empty string matches every response", remedy: "specify the expected string") }
        if bytes.count > ConfigurationLimits.textLength {
            add(place, "the expected string is longer than \(ConfigurationLimits.textLength) bytes")
        }
    }

    /// A check in a service's own protocol.
    mutating func checkService(_ listener: Listener, _ place: ConfigurationPlace) {
        guard let service = listener.serviceCheck else { return }
        let at = place.at(service.word)
        if listener.httpCheck != nil {
            add(
                at,
                "httpchk and \(service.word) are mutually exclusive",
                remedy: "remove one of them"
            )
        }
        switch service {
        case .redis, .redisReplica: break
        case .mysql(let user): if let user { checkUser(user, at) }
        case .postgres(let user): checkUser(user, at)
        case .script(let rules): checkScript(rules, at)
        }
    }

    private mutating func checkUser(_ user: String, _ place: ConfigurationPlace) {
        if user.isEmpty || user.utf8.count > NameRule.longest || !user.utf8.allSatisfy({ (0x21...0x7E).contains($0) }) {
            add(place, "\"\(user)\" is not a valid user name")
        }
    }

    private mutating func checkScript(_ rules: [TCPCheckRule], _ place: ConfigurationPlace) {
        if rules.isEmpty {
            add(place, "tcp-check has no rules", remedy: "add rules such as 'send PING; expect string PONG'")
        }
        checkCount(rules.count, ConfigurationLimits.checkRules, place)
        for rule in rules {
            switch rule {
            case .connect(let port): if port == 0 { add(place, "port 0 is not within 1 to 65535") }
            case .send(let text): checkSent(text.utf8.count, place)
            case .sendBinary(let bytes): checkSent(bytes.count, place)
            case .expect(let expectation):
                switch expectation.subject {
                case .string(let text): checkNeedle(Array(text.utf8), place)
                case .binary(let bytes): checkNeedle(bytes, place)
                case .pattern(let text): checkPattern(text, place)
                }
            }
        }
    }

    private mutating func checkSent(_ count: Int, _ place: ConfigurationPlace) {
        if count == 0 { add(place, "send has no data", remedy: "add a string after send") }
        if count > ConfigurationLimits.textLength {
            add(place, "the data to send is longer than \(ConfigurationLimits.textLength) bytes")
        }
    }

    /// What a server says about its health beside the plain check.
    mutating func checkHealth(_ server: Server, of listener: Listener, _ place: ConfigurationPlace) {
        if let check = server.check {
            if let address = check.address, address.isUnspecified {
                add(place.at("addr"), "\(address) is the unspecified address")
            }
            if server.track != nil {
                let remedy = "remove check: the tracked server's checks apply"
                add(place.at("track"), "check and track are mutually exclusive", remedy: remedy)
            }
        }
        guard let observe = server.observe else { return }
        if server.check == nil {
            add(
                place.at("observe"),
                "observe requires check, or nothing would mark the server up again",
                remedy: "add check"
            )
        }
        if observe.layer == .layer7, listener.mode != .http {
            add(place.at("observe"), "observe layer7 requires mode=http", remedy: "use observe layer4")
        }
    }
}

extension ServiceCheck {
    /// The option that sets it.
    public var word: String {
        switch self {
        case .script: "tcp-check"
        case .redis, .redisReplica: "redis-check"
        case .mysql: "mysql-check"
        case .postgres: "pgsql-check"
        }
    }
}
