// The fetches and converters that read stick tables, variables and the TLS session.

extension CounterOperation {
    /// The operations by what follows `sc_`, `sc0_` or `src_`.
    static let byName: [String: CounterOperation] = {
        var all: [String: CounterOperation] = [
            "kbytes_in": .kilobytes(.bytesIn), "kbytes_out": .kilobytes(.bytesOut), "tracked": .exists,
            "trackers": .trackers, "get_gpt0": .read(.tag),
        ]
        let renamed: [Counter] = [.tag, .general0, .general1, .bytesIn, .bytesOut]
        for counter: Counter in Counter.allCases where !renamed.contains(counter) { all[counter.name] = .read(counter) }
        for counter: Counter in [.general0, .general1] {
            all["get_\(counter.name)"] = .read(counter)
            all["inc_\(counter.name)"] = .increment(counter)
            all["clr_\(counter.name)"] = .set(counter, 0)
        }
        return all
    }()

    static func tracker(_ text: String) throws(RuleError) -> Int {
        guard let number: Int = Int(text), (0..<RuleLimits.trackers).contains(number) else {
            throw RuleError("there is no tracker \(text.quotedExcerpt)", remedy: "use 0 to \(RuleLimits.trackers - 1)")
        }
        return number
    }
}

extension Variable {
    init(_ text: String) throws(RuleError) {
        let prefix: String = String(text.prefix { $0 != "." })
        if prefix == "proc" || prefix == "check" { throw .unsupported("the variable scope \(prefix)") }
        guard let scope: Scope = Scope(rawValue: prefix), text.utf8.count > prefix.utf8.count + 1,
            text.utf8.count <= RuleLimits.bytesPerVariableName,
            text.utf8.allSatisfy({ $0.isLetter || $0.isDigit || "._".utf8.contains($0) })
        else {
            throw RuleError(
                "\(text.quotedExcerpt) is not a valid variable name",
                remedy: "write sess., txn., req. or res. before letters, digits, dots and underscores"
            )
        }
        self.init(scope: scope, name: Array(text.utf8))
    }
}

extension Fetch {
    private static let tlsProperties: [String: TLSProperty] = [
        "ssl_fc_protocol": .version, "ssl_fc_cipher": .cipher, "ssl_fc_use_keysize": .keyBits,
        "ssl_fc_alpn": .applicationProtocol, "ssl_fc_is_resumed": .isResumed, "ssl_fc_has_sni": .hasServerName,
        "ssl_fc_has_crt": .sentCertificate, "ssl_c_used": .usesCertificate, "ssl_c_verify": .verifyResult,
        // A handshake with any of these errors fails, so they are 0 like the result.
        "ssl_c_err": .verifyResult, "ssl_c_ca_err": .verifyResult, "ssl_c_ca_err_depth": .verifyResult,
        "ssl_c_der": .certificate, "ssl_c_chain_der": .chain, "ssl_c_serial": .serialNumber,
        "ssl_c_sha1": .fingerprint, "ssl_c_notbefore": .notBefore, "ssl_c_notafter": .notAfter,
        "ssl_c_version": .certificateVersion, "ssl_c_key_alg": .keyAlgorithm, "ssl_c_sig_alg": .signatureAlgorithm,
    ]

    /// The names that `init(state:)` accepts, for suggestions.
    static let stateNames: [String] =
        ["var", "ssl_c_s_dn", "ssl_c_i_dn"] + tlsProperties.keys
        + CounterOperation.byName.keys.flatMap { ["sc_\($0)", "src_\($0)"] }

    /// Nil if the name is none of these fetches.
    init?(state call: Call) throws(RuleError) {
        if let property: TLSProperty = Self.tlsProperties[call.name] {
            try call.expect(0...0)
            self = .tls(property)
        } else if call.name == "ssl_c_s_dn" || call.name == "ssl_c_i_dn" {
            let part: TLSProperty.NamePart = try Self.namePart(call)
            self = .tls(call.name == "ssl_c_s_dn" ? .subject(part) : .issuer(part))
        } else if call.name == "var" {
            try call.expect(1...2, "SCOPE.NAME[,DEFAULT]")
            self = .variable(try Variable(call.arguments[0]), fallback: call.argument(1))
        } else if let fetch: Fetch = try Self.counter(call) {
            self = fetch
        } else {
            return nil
        }
    }

    private static func namePart(_ call: Call) throws(RuleError) -> TLSProperty.NamePart {
        let usage: String = "[ATTRIBUTE[,OCCURRENCE[,rfc2253]]]"
        try call.expect(0...3, usage)
        let (attribute, number): (String, String) = (call.argument(0) ?? "", call.argument(1) ?? "")
        guard let occurrence: Int32 = number.isEmpty ? 1 : Int32(number), call.argument(2) ?? "rfc2253" == "rfc2253"
        else { throw call.invalidArguments(usage) }
        if !attribute.isEmpty { return .attribute(attribute, occurrence: Int(occurrence)) }
        return call.argument(2) == nil ? .whole : .rfc2253
    }

    private static func counter(_ call: Call) throws(RuleError) -> Fetch? {
        let family: Substring = call.name.prefix { $0 != "_" }
        guard let operation: CounterOperation = CounterOperation.byName[String(call.name.dropFirst(family.count + 1))]
        else { return nil }
        switch family {
        case "src":
            try call.expect(0...1, "TABLE")
            return .counter(operation, tracker: nil, table: call.argument(0))
        case "sc":
            try call.expect(1...2, "TRACKER[,TABLE]")
            let tracker: Int = try CounterOperation.tracker(call.arguments[0])
            return .counter(operation, tracker: tracker, table: call.argument(1))
        case "sc0", "sc1", "sc2":
            try call.expect(0...1, "TABLE")
            return .counter(operation, tracker: Int(family.dropFirst(2)), table: call.argument(0))
        default: return nil
        }
    }
}

extension TLSProperty {
    var defaultMethod: MatchMethod {
        switch self {
        case .isResumed, .hasServerName, .usesCertificate, .sentCertificate: .boolean
        case .keyBits, .verifyResult, .certificateVersion: .integer
        default: .exact
        }
    }
}

extension ValueConverter {
    private static let plain: [String: ValueConverter] = [
        "base64": .base64, "b64dec": .base64Decode, "hex": .hexadecimal, "length": .length,
        "bool": .truth(isNegated: false), "not": .truth(isNegated: true),
    ]

    /// The names that `init` accepts, for suggestions.
    static let names: [String] =
        ["iif", "ipmask", "concat", "strcmp", "in_table"] + plain.keys + Arithmetic.allCases.map(\.rawValue)

    /// Nil if the name is none of these converters.
    init?(_ call: Call) throws(RuleError) {
        if let converter: ValueConverter = Self.plain[call.name] {
            try call.expect(0...0)
            self = converter
        } else if let operation: Arithmetic = Arithmetic(rawValue: call.name) {
            try call.expect(1...1, "NUMBER|VARIABLE")
            let operand: Operand =
                if let number: Int64 = Int64(call.arguments[0]) { .number(number) } else {
                    .variable(try Variable(call.arguments[0]))
                }
            self = .arithmetic(operation, operand)
        } else if let operation: CounterOperation = Self.tableOperation(call.name) {
            try call.expect(0...1, "TABLE")
            self = .counter(operation, table: call.argument(0))
        } else {
            switch call.name {
            case "iif":
                guard call.arguments.count == 2 else { throw call.invalidArguments("TRUE,FALSE") }
                self = .choice(Array(call.arguments[0].utf8), Array(call.arguments[1].utf8))
            case "strcmp":
                try call.expect(1...1, "VARIABLE")
                self = .comparison(try Variable(call.arguments[0]))
            case "concat":
                try call.expect(0...3, "[START],[VARIABLE],[END]")
                let name: String = call.argument(1) ?? ""
                let texts: [[UInt8]] = [0, 2].map { Array((call.argument($0) ?? "").utf8) }
                self = .concatenation(texts[0], name.isEmpty ? nil : try Variable(name), texts[1])
            case "ipmask":
                try call.expect(1...2, "IPV4-BITS[,IPV6-BITS]")
                let v6: [UInt8]? = call.arguments.count == 2 ? try Self.mask(call.arguments[1], of: "::") : nil
                self = .network(v4: try Self.mask(call.arguments[0], of: "0.0.0.0"), v6: v6)
            default: return nil
            }
        }
    }

    private static func tableOperation(_ name: String) -> CounterOperation? {
        if name == "in_table" { return .exists }
        guard name.hasPrefix("table_") else { return nil }
        let rest: String = String(name.dropFirst("table_".count))
        let operation: CounterOperation? = CounterOperation.byName[rest] ?? CounterOperation.byName["get_\(rest)"]
        return operation?.isChange == false ? operation : nil
    }

    private static func mask(_ text: String, of address: String) throws(RuleError) -> [UInt8] {
        guard case .network(_, let mask) = try MatchPattern("\(address)/\(text)", method: .address) else { return [] }
        return mask
    }

    var defaultMethod: MatchMethod {
        switch self {
        case .base64, .base64Decode, .hexadecimal, .choice, .concatenation: .exact
        case .truth, .counter(.exists, _): .boolean
        case .length, .arithmetic, .comparison, .counter: .integer
        case .network: .address
        }
    }
}
