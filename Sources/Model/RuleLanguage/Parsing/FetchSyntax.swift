extension Fetch {
    private static let plain: [String: Fetch] = [
        "src": .source, "dst": .destination, "src_port": .sourcePort, "dst_port": .destinationPort, "ssl_fc": .isTLS,
        "ssl_fc_sni": .serverName, "req.ssl_sni": .helloServerName, "req_ssl_sni": .helloServerName,
        "req.ssl_hello_type": .helloType, "req_ssl_hello_type": .helloType, "req.proto_http": .isHTTP,
        "req_proto_http": .isHTTP, "method": .method, "req.ver": .version, "req_ver": .version, "url": .url,
        "path": .path, "pathq": .pathAndQuery, "query": .query, "base": .base, "status": .status,
        "unique-id": .uniqueID, "uuid": .uuid, "fe_name": .listenerName, "be_name": .poolName,
        "srv_name": .chosenServerName, "hostname": .hostName, "date": .seconds, "always_true": .boolean(true),
        "always_false": .boolean(false), "req.hdrs": .headerBlock, "base32+src": .baseAndSource,
        "wait_end": .hasWaited, "req.len": .payloadLength, "req_len": .payloadLength,
    ]

    private static let headerFamilies: [String: HeaderSelector.Message] = [
        "hdr": .current, "req.hdr": .request, "req.fhdr": .request, "shdr": .response, "res.hdr": .response,
        "res.fhdr": .response,
    ]

    private static let headerNames: [String] = headerFamilies.keys.flatMap { (family: String) -> [String] in
        (family.hasSuffix("fhdr") ? ["", "_cnt"] : ["", "_cnt", "_ip", "_val"]).map { family + $0 }
    }

    private static let names: [String] =
        Array(plain.keys) + headerNames + stateNames + [
            "srv_is_up", "res.cook", "scook",
            "url_param", "urlp", "req.cook", "cook", "nbsrv", "http_auth", "http_auth_group", "str", "int", "bool",
        ]

    /// Resolves a fetch.
    ///
    /// `isCriterion` only affects the suggestion for an unknown name.
    init(_ call: Call, isCriterion: Bool) throws(RuleError) {
        if let fetch: Fetch = Self.plain[call.name] {
            if fetch == .seconds, !call.arguments.isEmpty { throw .unsupported("date with an offset") }
            if fetch != .uuid || call.arguments != ["4"] { try call.expect(0...0) }
            self = fetch
        } else if Self.headerNames.contains(call.name) {
            self = try Self.header(call)
        } else if let fetch: Fetch = try Self.withArgument(call) {
            self = fetch
        } else if let fetch: Fetch = try Fetch(state: call) {
            self = fetch
        } else if HAProxyNames.has(fetch: call.name), Keywords.criteria[call.name] == nil {
            throw .unsupported("the fetch \(call.name.quotedExcerpt)")
        } else if isCriterion {
            throw .unknown("criterion", call.name, among: Self.names + Keywords.criteria.keys)
        } else {
            throw .unknown("fetch", call.name, among: Self.names)
        }
    }

    private static func withArgument(_ call: Call) throws(RuleError) -> Fetch? {
        switch call.name {
        case "url_param", "urlp":
            if call.arguments.count == 2 { throw .unsupported("\(call.name) with a delimiter") }
            return .urlParameter(try name(in: call, count: 1...1, "NAME"))
        case "req.cook", "cook": return .cookie(try name(in: call, count: 1...1, "NAME"))
        case "res.cook", "scook": return .responseCookie(try name(in: call, count: 1...1, "NAME"))
        case "nbsrv":
            try call.expect(0...1, "POOL")
            return .usableServers(pool: call.argument(0))
        case "srv_is_up":
            try call.expect(1...1, "[POOL/]SERVER")
            let parts: [String] = call.arguments[0].split(separator: "/", maxSplits: 1).map(String.init)
            return .isServerUp(pool: parts.count == 2 ? parts[0] : nil, server: parts.last ?? "")
        case "http_auth", "http_auth_group":
            try call.expect(1...1, "USERLIST")
            let list: String = call.arguments[0]
            return call.name == "http_auth" ? .isAuthenticated(userList: list) : .groups(userList: list)
        case "str":
            try call.expect(0...1, "TEXT")
            return .text(call.argument(0) ?? "")
        case "int":
            try call.expect(1...1, "NUMBER")
            guard let number: Int64 = Int64(call.arguments[0]) else { throw call.invalidArguments("NUMBER") }
            return .integer(number)
        case "bool":
            try call.expect(1...1, "true|false")
            let value: Bool? = ["true": true, "1": true, "false": false, "0": false][call.arguments[0].lowercased()]
            guard let value else { throw call.invalidArguments("true|false") }
            return .boolean(value)
        default: return nil
        }
    }

    /// The first argument.
    ///
    /// Without it, HAProxy would read every header, cookie or parameter.
    private static func name(in call: Call, count: ClosedRange<Int>, _ usage: String) throws(RuleError) -> String {
        guard !call.arguments.isEmpty else {
            throw .unsupported("\(call.name) without a name", remedy: "write \(call.name)(\(usage))")
        }
        try call.expect(count, usage)
        return call.arguments[0]
    }

    private static func header(_ call: Call) throws(RuleError) -> Fetch {
        let family: String = String(call.name.prefix { $0 != "_" })
        let suffix: Substring = call.name.dropFirst(family.count)
        let usage: String = suffix == "_cnt" ? "NAME" : "NAME[,OCCURRENCE]"
        var selector: HeaderSelector = HeaderSelector(
            name: try name(in: call, count: suffix == "_cnt" ? 1...1 : 1...2, usage),
            message: headerFamilies[family] ?? .current,
            splitsAtCommas: !family.hasSuffix("fhdr")
        )
        try HTTPText.checkName(selector.name)
        if let text: String = call.argument(1), !text.isEmpty {
            guard let occurrence: Int32 = Int32(text), occurrence >= -10 else {
                throw RuleError(
                    "\(text.quotedExcerpt) is not a valid occurrence",
                    remedy: "count from 1 for the first value, or from -1 for the last down to -10"
                )
            }
            selector.occurrence = occurrence == 0 ? nil : Int(occurrence)
        }
        switch suffix {
        case "_cnt": return .headerCount(selector)
        case "_ip": return .headerAddress(selector)
        case "_val": return .headerInteger(selector)
        default: return .header(selector)
        }
    }
}

extension Converter {
    private static let maps: [String: MatchMethod] = [
        "map": .exact, "map_str": .exact, "map_beg": .prefix, "map_end": .suffix, "map_sub": .substring,
        "map_dir": .directory, "map_dom": .domain, "map_reg": .regex, "map_int": .integer, "map_ip": .address,
    ]

    init(_ call: Call) throws(RuleError) {
        if let method: MatchMethod = Self.maps[call.name] {
            try call.expect(1...2, "PATH[,DEFAULT]")
            self = .map(method, path: call.arguments[0], fallback: call.argument(1))
            return
        }
        if let converter: ValueConverter = try ValueConverter(call) {
            self = .value(converter)
            return
        }
        switch call.name {
        case "lower", "upper":
            try call.expect(0...0)
            self = call.name == "lower" ? .lower : .upper
        case "url_dec":
            guard call.arguments.isEmpty || call.arguments == ["0"] else { throw .unsupported("url_dec with in_form") }
            self = .urlDecode
        case "host_only":
            try call.expect(0...0)
            self = .replacing(":[0-9]*$", with: "")
        case "field", "word":
            try call.expect(2...3, "INDEX,DELIMITERS")
            guard call.argument(2) ?? "1" == "1" else { throw .unsupported("\(call.name) with a count") }
            guard let index: Int32 = Int32(call.arguments[0]), index != 0, !call.arguments[1].isEmpty else {
                throw call.invalidArguments("INDEX,DELIMITERS")
            }
            self = .field(Int(index), delimiters: call.arguments[1], skipsEmpty: call.name == "word")
        case "regsub":
            try call.expect(2...3, "REGEX,REPLACEMENT[,FLAGS]")
            let flags: String = call.argument(2) ?? ""
            guard flags.allSatisfy({ $0 == "i" || $0 == "g" }) else {
                throw RuleError("unknown regsub flags \(flags.quotedExcerpt)", remedy: "use i, g or both")
            }
            self = .substitute(
                regex: call.arguments[0],
                replacement: call.arguments[1],
                ignoresCase: flags.contains("i"),
                isGlobal: flags.contains("g")
            )
        case _ where HAProxyNames.has(converter: call.name):
            throw .unsupported("the converter \(call.name.quotedExcerpt)")
        default:
            let others: [String] = ["lower", "upper", "url_dec", "host_only", "field", "word", "regsub"]
            throw .unknown("converter", call.name, among: others + Self.maps.keys + ValueConverter.names)
        }
    }

    static func replacing(_ regex: String, with replacement: String) -> Converter {
        .substitute(regex: regex, replacement: replacement, ignoresCase: false, isGlobal: false)
    }
}

extension Expression {
    init(fetch: Call, converters: [Call], isCriterion: Bool) throws(RuleError) {
        self.init(try Fetch(fetch, isCriterion: isCriterion))
        for call: Call in converters { self.converters.append(try Converter(call)) }
    }

    /// The match method for the type of the result.
    var defaultMethod: MatchMethod {
        if case .value(let converter) = converters.last { return converter.defaultMethod }
        guard converters.isEmpty else { return .exact }
        switch fetch {
        case .source, .destination, .headerAddress: return .address
        case .isTLS, .isHTTP, .isAuthenticated, .boolean, .isServerUp, .hasWaited, .counter(.exists, _, _):
            return .boolean
        case .tls(let property): return property.defaultMethod
        case .sourcePort, .destinationPort, .helloType, .headerCount, .headerInteger, .status, .usableServers, .seconds,
            .milliseconds, .requestCounter, .processID, .integer, .counter, .payloadLength:
            return .integer
        default: return .exact
        }
    }
}
