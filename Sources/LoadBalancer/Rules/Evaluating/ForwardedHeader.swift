import RuleLanguage

/// The `Forwarded` header (RFC 7239) that a pool adds to its requests.
final class ForwardedHeader: Sendable {
    private typealias Node = (address: CompiledExpression, port: CompiledExpression?)

    private static let name: HeaderName = HeaderName("Forwarded")

    private let hasProtocol: Bool
    private let host: CompiledExpression?
    private let proxy: Node?
    private let client: Node?

    init(_ parameters: ForwardedParameters, _ compiler: inout ExpressionCompiler) throws {
        func node(_ address: Expression?, _ port: Expression?) throws -> Node? {
            try address.map { (try compiler.compile($0), try port.map { try compiler.compile($0) }) }
        }
        hasProtocol = parameters.hasProtocol
        proxy = try node(parameters.proxy, parameters.proxyPort)
        client = try node(parameters.client, parameters.clientPort)
        host = try parameters.host.map { try compiler.compile($0) }
    }

    /// Adds a line of its own, which a client's malformed value cannot swallow; false if it does not fit.
    func add(_ evaluator: inout Evaluator) -> Bool {
        var pairs: [Text] = []
        if hasProtocol {
            let isTLS: Bool = evaluator.sampler.host.isTLS
            pairs.append(evaluator.sampler.arena.append(literal: isTLS ? "proto=https" : "proto=http"))
        }
        if let host { pairs.append(Self.pair(host: evaluator.value(of: host), &evaluator.sampler.arena)) }
        if let proxy { pairs.append(Self.pair("by=", proxy, &evaluator)) }
        if let client { pairs.append(Self.pair("for=", client, &evaluator)) }
        let start: Int = evaluator.sampler.arena.end
        for pair in pairs {
            if evaluator.sampler.arena.end > start { evaluator.sampler.arena.append(literal: ";") }
            evaluator.sampler.arena.copy(pair)
        }
        return MessageEditor.add(Self.name, start..<evaluator.sampler.arena.end, &evaluator.sampler)
    }

    private static func pair(host: Sample?, _ arena: inout Arena) -> Text {
        let text: Text = host?.text(in: &arena) ?? 0..<0
        let start: Int = arena.append(literal: "host=\"").lowerBound
        for index in text where !arena[index].isControl && !arena[index].isOne(of: "\"\\") {
            arena.append(arena[index])
        }
        return start..<arena.append(literal: "\"").upperBound
    }

    private static func pair(_ key: StaticString, _ node: Node, _ evaluator: inout Evaluator) -> Text {
        let value: Sample? = evaluator.value(of: node.address)
        let address: Sample? = value?.address(in: evaluator.sampler.arena).map(Sample.address) ?? value
        let port: Sample? = node.port.flatMap { evaluator.value(of: $0) }
        var isV6: Bool = false
        if case .address(let host) = address { isV6 = !host.isV4 }
        let isQuoted: Bool = isV6 || port != nil
        let start: Int = evaluator.sampler.arena.append(literal: key).lowerBound
        if isQuoted { evaluator.sampler.arena.append(literal: isV6 ? "\"[" : "\"") }
        append(address, to: &evaluator.sampler.arena)
        if isV6 { evaluator.sampler.arena.append(literal: "]") }
        if let port {
            evaluator.sampler.arena.append(literal: ":")
            append(port, to: &evaluator.sampler.arena)
        }
        if isQuoted { evaluator.sampler.arena.append(literal: "\"") }
        return start..<evaluator.sampler.arena.end
    }

    /// Text becomes an obfuscated identifier (RFC 7239 §6.3).
    private static func append(_ sample: Sample?, to arena: inout Arena) {
        guard case .text(let text) = sample else {
            if let sample { _ = sample.text(in: &arena) } else { arena.append(literal: "unknown") }
            return
        }
        if text.first.map({ arena[$0] }) != UInt8(ascii: "_") { arena.append(literal: "_") }
        for index in text {
            let byte: UInt8 = arena[index]
            if byte.isDigit || byte.lowercase != byte.uppercase || byte.isOne(of: "._-") { arena.append(byte) }
        }
    }
}
