import Bytes
import RuleLanguage

// The fetches and converters that read or change state outside of the message.
extension Sampler {
    /// The value of a fetch that `single` leaves to it.
    mutating func stateValue(_ expression: CompiledExpression, path: Text) -> Sample? {
        switch expression.fetch {
        case .counter(let operation, nil, _):
            return host.source.flatMap { count(operation, key: .address($0.address), table: expression.argument) }
        case .counter(let operation, let tracker?, let name):
            let table: Int32? = name == nil ? nil : host.counterTable(named: expression.argument, or: owner)?.number
            guard name == nil || table != nil else { return nil }
            let value: Int64? = host.count(repeatable(operation), tracker: tracker, table: table)
            return operation == .exists ? .boolean(value == 1) : value.map(Sample.integer)
        case .variable(let variable, let fallback):
            return value(of: variable) ?? (fallback == nil ? nil : .text(arena.append(expression.argument)))
        case .tls(let property):
            switch host.tlsValue(of: property) {
            case .bytes(let bytes): return .text(arena.append(bytes))
            case .integer(let number): return .integer(number)
            // HAProxy answers these two in clear text too.
            case nil: return property == .hasServerName || property == .isResumed ? .integer(0) : nil
            }
        case .isServerUp(let name, let server):
            return .boolean(host.isUp(server: server, inPoolNamed: name, or: owner))
        case .hasWaited:
            if mayWait { needsBytes = true }
            return .boolean(!mayWait)
        case .payloadLength:
            if message.kind != .none { return .integer(Int64(message.method.count + message.path.count)) }
            if payload.isEmpty { needsBytes = true }
            return .integer(Int64(payload.count))
        case .headerBlock: return message.kind == .request ? .text(headerBlock()) : nil
        case .baseAndSource:
            guard let base: Text = target(.base, path: path), let source: ConnectionEnd = host.source else {
                return nil
            }
            let hash: UInt32 = CRC32C.checksum(arena.storage.span.extracting(base))
            let start: Int = arena.append(UInt128(hash), bytes: 4).lowerBound
            return .text(start..<arena.append(source.address.bits, bytes: source.address.isV4 ? 4 : 16).upperBound)
        default: return nil
        }
    }

    mutating func value(of variable: Variable) -> Sample? {
        if variable.scope == .request, message.kind == .response { return nil }
        return host.variables(ofConnection: variable.scope == .session, creating: false)?
            .value(of: variable, reading: reading, in: &arena)
    }

    /// Whether a variable was set from a path that servers may read in different ways.
    var hasAmbiguousVariables: Bool {
        message.kind == .request
            && [false, true].contains { host.variables(ofConnection: $0, creating: false)?.dependsOnReading == true }
    }

    func readsDoubtfulVariable(_ expression: CompiledExpression) -> Bool {
        guard expression.inputs.contains(.variables) else { return false }
        func isDoubtful(_ variable: Variable) -> Bool {
            host.variables(ofConnection: variable.scope == .session, creating: false)?.doubtful.contains(variable)
                == true
        }
        if case .variable(let variable, _) = expression.fetch, isDoubtful(variable) { return true }
        for case .value(let converter) in expression.steps {
            switch converter {
            case .comparison(let variable), .concatenation(_, let variable?, _),
                .arithmetic(_, .variable(let variable)):
                if isDoubtful(variable) { return true }
            default: break
            }
        }
        return false
    }

    /// A condition runs once for each reading of the path, and must change a counter only once.
    private func repeatable(_ operation: CounterOperation) -> CounterOperation {
        guard reading >= 0, operation.isChange, let counter: Counter = operation.counter else { return operation }
        return .read(counter)
    }

    private mutating func count(_ operation: CounterOperation, key sample: Sample, table name: [UInt8]) -> Sample? {
        guard let (table, shape): (Int32, CounterKeyShape) = host.counterTable(named: name, or: owner),
            let key: Text = shape.key(of: sample, in: &arena),
            let value: Int64 = host.count(repeatable(operation), key: arena.storage.span.extracting(key), table: table)
        else { return nil }
        return operation == .exists ? .boolean(value == 1) : .integer(value)
    }

    private mutating func headerBlock() -> Text {
        let start: Int = arena.end
        for header in message.headers {
            for index in header.name { arena.append(arena[index].lowercase) }
            arena.append(literal: ": ")
            arena.copy(header.value)
            arena.append(literal: "\r\n")
        }
        return start..<arena.append(literal: "\r\n").upperBound
    }

    // MARK: Converters

    mutating func convert(_ sample: Sample, by converter: ValueConverter) -> Sample? {
        switch converter {
        case .counter(let operation, let table): return count(operation, key: sample, table: Array((table ?? "").utf8))
        case .truth(let isNegated): return sample.integer(in: arena).map { .boolean(($0 != 0) != isNegated) }
        case .choice(let yes, let no): return sample.integer(in: arena).map { .text(arena.append($0 != 0 ? yes : no)) }
        case .arithmetic(let operation, let operand):
            guard let left: Int64 = sample.integer(in: arena), let right: Int64 = integer(operand) else { return nil }
            return .integer(operation.apply(left, right))
        case .network(let v4, let v6):
            guard let address: HostAddress = sample.address(in: arena) else { return nil }
            return (address.isV4 ? v4 : v6).map { .address(address.masked(by: $0)) }
        default: return convert(text: sample.text(in: &arena), by: converter)
        }
    }

    private mutating func integer(_ operand: Operand) -> Int64? {
        switch operand {
        case .number(let number): number
        case .variable(let variable): value(of: variable)?.integer(in: arena)
        }
    }

    private mutating func convert(text: Text, by converter: ValueConverter) -> Sample? {
        switch converter {
        case .length: return .integer(Int64(text.count))
        case .base64: return .text(arena.base64Encoded(text))
        case .base64Decode: return arena.base64Decoded(text).map(Sample.text)
        case .hexadecimal:
            let start: Int = arena.end
            for index in text { arena.append(number: UInt64(arena[index]), radix: 16, width: 2) }
            return .text(start..<arena.end)
        case .comparison(let variable):
            guard let other: Text = value(of: variable)?.text(in: &arena) else { return nil }
            let (left, right): (ArraySlice<UInt8>, ArraySlice<UInt8>) = (arena.storage[text], arena.storage[other])
            return .integer(left == right ? 0 : left.lexicographicallyPrecedes(right) ? -1 : 1)
        case .concatenation(let before, let variable, let after):
            let middle: Text = variable.flatMap { value(of: $0) }?.text(in: &arena) ?? 0..<0
            let start: Int = arena.copy(text).lowerBound
            arena.append(before)
            arena.copy(middle)
            return .text(start..<arena.append(after).upperBound)
        default: return nil
        }
    }
}

extension ValueConverter.Arithmetic {
    /// As in HAProxy, results saturate, and a division by zero gives the largest integer.
    fileprivate func apply(_ left: Int64, _ right: Int64) -> Int64 {
        let (a, b): (Int128, Int128) = (Int128(left), Int128(right))
        return switch self {
        case .add: Int64(clamping: a + b)
        case .sub: Int64(clamping: a - b)
        case .mul: Int64(clamping: a * b)
        case .div: b == 0 ? .max : Int64(clamping: a / b)
        case .mod: b == 0 ? 0 : Int64(clamping: a % b)
        }
    }
}
