import ByteRegex
import RuleLanguage

/// The groups of a match, as texts of the arena.
typealias MatchGroups = InlineArray<10, Text>

/// Evaluates conditions and formats.
struct Evaluator {
    /// The most matches that one `regsub` with the flag `g` replaces.
    ///
    /// Each is a new search, so this bounds the time.
    static let mostSubstitutions: Int = 64

    var sampler: Sampler
    /// The listener's `unique-id-format`.
    var uniqueID: CompiledFormat?
    var doubts: PathDoubts = PathDoubts()
    private var matcher: PatternMatcher = PatternMatcher()
    /// The parts of the formats that are being expanded, innermost last.
    private var parts: [(text: Text, isData: Bool)] = []

    init(host: any RuleHost) { sampler = Sampler(host: host) }

    // MARK: Conditions

    /// Whether the condition holds for the path as it was sent, and whether that may differ as a server reads it.
    mutating func holds(_ condition: CompiledCondition) -> (result: Bool, isAmbiguous: Bool) {
        let mark: Int = sampler.arena.end
        defer { sampler.arena.truncate(to: mark) }
        let result: Bool = test(condition)
        if !doubts.isEmpty || condition.inputs.contains(.variables), isInDoubt(condition.expressions) {
            return (result, true)
        }
        guard dependsOnReading(condition.inputs) else { return (result, false) }
        defer { sampler.reading = -1 }
        for other in PathReading.all.indices {
            sampler.reading = other
            if test(condition) != result { return (result, true) }
        }
        return (result, false)
    }

    /// Whether a value comes from a rule that would have acted otherwise for another reading of the path.
    func isInDoubt(_ expressions: [CompiledExpression]) -> Bool {
        expressions.contains { !doubts.isEmpty && doubts.affect($0) || sampler.readsDoubtfulVariable($0) }
    }

    /// Records that what a step has changed, or has not, depends on the reading of the path.
    mutating func doubt(_ step: CompiledRule.Step) {
        guard let variable: Variable = step.variable else { return doubts.add(step) }
        sampler.host.variables(ofConnection: variable.scope == .session, creating: true)?.doubtful.insert(variable)
    }

    @inline(__always)
    func dependsOnReading(_ inputs: ExpressionInputs) -> Bool {
        (inputs.contains(.path) && !PathReading.isPlain(sampler.message.path, in: sampler.arena))
            || (inputs.contains(.variables) && sampler.hasAmbiguousVariables)
    }

    /// Whether the condition holds in the current reading.
    mutating func test(_ condition: CompiledCondition) -> Bool {
        alternatives: for terms in condition.alternatives {
            for term in terms where matches(term.criteria) == term.isNegated { continue alternatives }
            return !condition.isInverted
        }
        return condition.isInverted
    }

    private mutating func matches(_ criteria: [CompiledCriterion]) -> Bool {
        let mark: Int = sampler.arena.end
        defer { sampler.arena.truncate(to: mark) }
        for criterion in criteria {
            let expression: CompiledExpression = criterion.expression
            let path: Text = prepare(expression, keepsReserved: criterion.patterns.mentionsEscapes)
            var cursor: SampleCursor = SampleCursor()
            while let fetched: Sample = sampler.next(expression, &cursor, path: path) {
                guard let sample: Sample = convert(fetched, expression) else { continue }
                if criterion.patterns.position(of: sample, in: &sampler.arena, &matcher) != nil { return true }
            }
        }
        return false
    }

    /// Computes what the expression's fetch needs.
    ///
    /// - Returns: The path in the current reading.
    private mutating func prepare(_ expression: CompiledExpression, keepsReserved: Bool = false) -> Text {
        if case .uniqueID = expression.fetch { _ = id() }
        guard expression.readsPath, sampler.reading >= 0 else { return sampler.message.path }
        var reading: PathReading = PathReading.all[sampler.reading]
        if keepsReserved { reading.decodesReserved = false }
        return reading.apply(to: sampler.message.path, in: &sampler.arena)
    }

    // MARK: Formats

    /// The request's `unique-id`, which is computed at its first use.
    mutating func id() -> Text? {
        if let known: Text = sampler.memo.id(in: &sampler.arena) { return known }
        guard let format: CompiledFormat = uniqueID else { return nil }
        // The format may name the ID itself.
        uniqueID = nil
        defer { uniqueID = format }
        let text: Text = expand(format, .header)
        sampler.memo.setID(text, in: sampler.arena)
        return sampler.memo.id(in: &sampler.arena)
    }

    /// The text of a format.
    ///
    /// Values and groups are escaped; the operator's own text is not.
    mutating func expand(
        _ format: CompiledFormat,
        _ escaping: Escaping,
        groups: MatchGroups = MatchGroups(repeating: 0..<0)
    ) -> Text {
        // Values are computed in the arena too, so the parts are joined only when all are known.
        let first: Int = parts.count
        for piece in format.pieces {
            switch piece {
            case .literal(let bytes):
                let text: Text = sampler.arena.append(bytes)
                if format.pieces.count == 1 { return text }
                parts.append((text, false))
            case .group(let index): parts.append((groups[index], true))
            case .value(let expression, let isHexadecimal, let isQuoted):
                let text: Text = text(of: expression, isHexadecimal: isHexadecimal)
                guard isQuoted else {
                    parts.append((text, true))
                    continue
                }
                let quote: Text = sampler.arena.append(literal: "\"")
                parts += [(quote, false), (text, true), (quote, false)]
            }
        }
        let start: Int = sampler.arena.end
        for index in first..<parts.count {
            sampler.arena.copy(parts[index].text, parts[index].isData ? escaping : .none)
        }
        parts.removeLast(parts.count - first)
        return start..<sampler.arena.end
    }

    /// The pool that a format names in the current reading, or nil.
    mutating func pool(_ format: CompiledFormat) -> RuleOwner? {
        let mark: Int = sampler.arena.end
        defer { sampler.arena.truncate(to: mark) }
        let name: Text = expand(format, .none)
        if let pool: RuleOwner = sampler.host.pool(named: sampler.arena.storage.span.extracting(name)) { return pool }
        // A name that a client can influence must not lead to a dashboard that is bound to another address.
        return format.isLiteral ? sampler.host.serviceListener(named: sampler.arena.storage.span.extracting(name)) : nil
    }

    mutating func value(of expression: CompiledExpression) -> Sample? {
        let path: Text = prepare(expression)
        return sampler.single(expression, path: path).flatMap { convert($0, expression) }
    }

    private mutating func text(of expression: CompiledExpression, isHexadecimal: Bool) -> Text {
        guard let sample: Sample = value(of: expression) else { return 0..<0 }
        let start: Int = sampler.arena.end
        switch sample {
        case .address(let address) where isHexadecimal: address.write(to: &sampler.arena, isHexadecimal: true)
        case .integer(let number) where expression.fetch == .milliseconds:
            sampler.arena.append(number: number.magnitude, radix: isHexadecimal ? 16 : 10, width: isHexadecimal ? 2 : 3)
        case .integer(let number) where isHexadecimal:
            sampler.arena.append(number: UInt64(bitPattern: number), radix: 16, width: 4)
        default: return sample.text(in: &sampler.arena)
        }
        return start..<sampler.arena.end
    }

    // MARK: Effects

    /// Changes a stick table, a variable or the client's address.
    mutating func apply(_ effect: CompiledRule.Effect) {
        let mark: Int = sampler.arena.end
        defer { sampler.arena.truncate(to: mark) }
        switch effect {
        case .track(let tracker, let expression, let name, let countsRequest):
            guard
                let (table, shape): (Int32, CounterKeyShape) = sampler.host.counterTable(
                    named: name,
                    or: sampler.owner
                ),
                let sample: Sample = value(of: expression), let key: Text = shape.key(of: sample, in: &sampler.arena)
            else { return }
            sampler.host.track(sampler.arena.storage.span.extracting(key), table: table, as: tracker)
            if countsRequest { sampler.host.countRequest() }
        case .count(let operation, let tracker): _ = sampler.host.count(operation, tracker: tracker, table: nil)
        case .setSource(let expression):
            // As in HAProxy, a value that is no address changes nothing.
            if let address: HostAddress = value(of: expression)?.address(in: sampler.arena) {
                sampler.host.setSource(address)
            }
        case .unset(let variable):
            sampler.host.variables(ofConnection: variable.scope == .session, creating: false)?.remove(variable)
        case .set(let variable, let expression): set(variable, inputs: expression.inputs) { $0.value(of: expression) }
        case .setText(let variable, let format):
            set(variable, inputs: format.inputs) { .text($0.expand(format, .none)) }
        }
    }

    /// Keeps a value for each reading of the path, so that a condition on the variable is as safe as one on the path.
    private mutating func set(_ variable: Variable, inputs: ExpressionInputs, _ compute: (inout Evaluator) -> Sample?) {
        guard let literal: Sample = compute(&self) else { return }
        var values: [Sample?] = [literal]
        for other in dependsOnReading(inputs) ? PathReading.all.indices : 0..<0 {
            sampler.reading = other
            values.append(compute(&self))
        }
        sampler.reading = -1
        guard
            let variables: Variables = sampler.host.variables(ofConnection: variable.scope == .session, creating: true)
        else { return }
        variables.remove(variable)
        for case (let index, let value?) in values.enumerated() {
            if !variables.add(value, as: variable, reading: index - 1, from: sampler.arena) { sampler.arena.overflow() }
        }
    }

    // MARK: Matches

    /// The groups of the first match in `text` from `offset` on.
    mutating func search(_ regex: BytePattern, in text: Text, from offset: Int = 0) -> MatchGroups? {
        guard sampler.arena.affords(workPerByte: regex.workPerByte, over: text.dropFirst(offset)) else { return nil }
        let bytes: [UInt8] = sampler.arena.storage
        guard matcher.search(regex, bytes.span.extracting(text), from: offset) else { return nil }
        var groups: MatchGroups = MatchGroups(repeating: 0..<0)
        for index in groups.indices {
            guard let range: Range<Int> = matcher.group(index) else { continue }
            groups[index] = (text.lowerBound + range.lowerBound)..<(text.lowerBound + range.upperBound)
        }
        return groups
    }

    mutating func matches(_ patterns: PatternSet, _ text: Text) -> Bool {
        patterns.position(of: .text(text), in: &sampler.arena, &matcher) != nil
    }

    // MARK: Converters

    private mutating func convert(_ fetched: Sample, _ expression: CompiledExpression) -> Sample? {
        var sample: Sample = fetched
        for step in expression.steps {
            let result: Sample? =
                if case .value(let converter) = step {
                    sampler.convert(sample, by: converter)
                } else {
                    apply(step, to: sample).map(Sample.text)
                }
            guard let result else { return nil }
            sample = result
        }
        return sample
    }

    private mutating func apply(_ step: CompiledExpression.Step, to sample: Sample) -> Text? {
        switch step {
        case .value: return nil
        case .lower: return mapBytes(sample, \.lowercase)
        case .upper: return mapBytes(sample, \.uppercase)
        case .urlDecode:
            let text: Text = sample.text(in: &sampler.arena)
            return sampler.arena.urlDecoded(text)
        case .field(let number, let delimiters, let skipsEmpty):
            let text: Text = sample.text(in: &sampler.arena)
            let parts: [ArraySlice<UInt8>] = sampler.arena.storage[text]
                .split(omittingEmptySubsequences: skipsEmpty, whereSeparator: delimiters.contains)
            let index: Int = number > 0 ? number - 1 : parts.count + number
            return parts.indices.contains(index) ? parts[index].indices : nil
        case .substitute(let regex, let replacement, let isGlobal):
            let text: Text = sample.text(in: &sampler.arena)
            return substitute(regex, with: replacement, in: text, isGlobal: isGlobal)
        case .map(let map, let fallback):
            let position: Int? = map.keys.position(of: sample, in: &sampler.arena, &matcher)
            // As in HAProxy, the default is for keys that the map lacks, not for values of the wrong type.
            if position == nil, !map.keys.canCompare(sample, in: sampler.arena) { return nil }
            return (position.map { map.values[$0] } ?? fallback).map { sampler.arena.append($0) }
        }
    }

    private mutating func mapBytes(_ sample: Sample, _ transform: (UInt8) -> UInt8) -> Text {
        let text: Text = sample.text(in: &sampler.arena)
        let start: Int = sampler.arena.end
        for index in text { sampler.arena.append(transform(sampler.arena[index])) }
        return start..<sampler.arena.end
    }

    private mutating func substitute(
        _ regex: BytePattern,
        with replacement: CompiledFormat,
        in text: Text,
        isGlobal: Bool
    ) -> Text {
        let start: Int = sampler.arena.end
        var rest: Text = text
        var count: Int = 0
        while let groups: MatchGroups = search(regex, in: text, from: rest.lowerBound - text.lowerBound) {
            count += 1
            guard count <= Self.mostSubstitutions else {
                sampler.arena.overflow()
                break
            }
            sampler.arena.copy(rest.lowerBound..<groups[0].lowerBound)
            for piece in replacement.pieces {
                if case .literal(let bytes) = piece { sampler.arena.append(bytes) }
                if case .group(let index) = piece { sampler.arena.copy(groups[index]) }
            }
            rest = groups[0].upperBound..<text.upperBound
            guard isGlobal, !rest.isEmpty else { break }
            // An empty match would be found again at the same place.
            if groups[0].isEmpty, let next: Int = rest.popFirst() { sampler.arena.append(sampler.arena[next]) }
        }
        sampler.arena.copy(rest)
        return start..<sampler.arena.end
    }
}
