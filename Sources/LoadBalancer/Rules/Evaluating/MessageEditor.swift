import ByteRegex
import HTTP1
import RuleLanguage

/// Carries out the actions that change a message.
enum MessageEditor {
    /// - Returns: `.pass`, or why the message cannot go on.
    static func apply(_ edit: CompiledRule.Edit, _ evaluator: inout Evaluator) -> Decision.Outcome {
        switch edit {
        case .addHeader(let name, let format, let replaces):
            // The value may read the header that it replaces.
            let value: Text = evaluator.expand(format, .header)
            if replaces { remove(name, &evaluator.sampler) }
            return add(name, value, &evaluator.sampler) ? .pass : .failed
        case .deleteHeader(let name): remove(name, &evaluator.sampler)
        case .deleteHeaders(let names): remove(names, &evaluator)
        case .replaceHeader(let name, let regex, let format, let splitsAtCommas):
            for index in evaluator.sampler.message.headers.indices {
                let header: Message.Header = evaluator.sampler.message.headers[index]
                guard evaluator.sampler.arena.equals(header.name, lowercase: name.lowercase),
                    let value: Text = replace(in: header.value, regex, format, splitsAtCommas, &evaluator)
                else { continue }
                evaluator.sampler.message.headers[index].value = value
                evaluator.sampler.message.isChanged = true
            }
        case .setPath(let format):
            guard evaluator.sampler.hasPath else { break }
            return setPath(evaluator.expand(format, .path), &evaluator.sampler)
        case .replacePath(let regex, let format):
            let path: Text = evaluator.sampler.message.path
            guard evaluator.sampler.hasPath, let groups: MatchGroups = evaluator.search(regex, in: path) else { break }
            return setPath(evaluator.expand(format, .path, groups: groups), &evaluator.sampler)
        case .setQuery(let format):
            guard evaluator.sampler.hasPath else { break }
            let query: Text = evaluator.expand(format, .query)
            evaluator.sampler.message.query = query.isEmpty ? nil : query
            evaluator.sampler.message.isChanged = true
        case .setStatus(let status, let reason):
            ReplyBuilder.setStatus(status, reason: reason, of: &evaluator.sampler.message, &evaluator.sampler.arena)
            evaluator.sampler.message.isChanged = true
        }
        return .pass
    }

    /// - Returns: False if the message has too many headers.
    static func add(_ name: HeaderName, _ value: Text, _ sampler: inout Sampler) -> Bool {
        guard sampler.message.headers.count < Message.mostHeaders else { return false }
        sampler.message.headers.append(Message.Header(name: sampler.arena.append(name.written), value: value))
        sampler.message.isChanged = true
        return true
    }

    /// In a request, `X_Name` goes with `X-Name`: CGI and WSGI servers give both to the application as one.
    static func remove(_ name: HeaderName, _ sampler: inout Sampler) {
        let wanted: [UInt8] = name.lowercase
        let underscore: UInt8 = sampler.message.kind == .request ? UInt8(ascii: "-") : UInt8(ascii: "_")
        headers: for index in sampler.message.headers.indices.reversed() {
            let text: Text = sampler.message.headers[index].name
            guard text.count == wanted.count else { continue }
            for offset in wanted.indices {
                let byte: UInt8 = sampler.arena[text.lowerBound + offset].lowercase
                if byte != wanted[offset], byte != UInt8(ascii: "_") || wanted[offset] != underscore {
                    continue headers
                }
            }
            sampler.message.headers.remove(at: index)
            sampler.message.isChanged = true
        }
    }

    private static func remove(_ names: PatternSet, _ evaluator: inout Evaluator) {
        for index in evaluator.sampler.message.headers.indices.reversed() {
            let header: Message.Header = evaluator.sampler.message.headers[index]
            guard !Message.isManaged(header.kind) else { continue }
            var isRemoved: Bool = evaluator.matches(names, header.name)
            if !isRemoved, evaluator.sampler.message.kind == .request,
                evaluator.sampler.arena.firstIndex(of: "_", in: header.name) != nil
            {
                let dashed: [UInt8] = evaluator.sampler.arena.storage[header.name].map {
                    $0 == UInt8(ascii: "_") ? UInt8(ascii: "-") : $0
                }
                let text: Text = evaluator.sampler.arena.append(dashed)
                isRemoved = evaluator.matches(names, text)
            }
            guard isRemoved else { continue }
            evaluator.sampler.message.headers.remove(at: index)
            evaluator.sampler.message.isChanged = true
        }
    }

    /// A match replaces the whole value or list element, as in HAProxy.
    ///
    /// Nil if nothing matches.
    private static func replace(
        in value: Text,
        _ regex: BytePattern,
        _ format: CompiledFormat,
        _ splitsAtCommas: Bool,
        _ evaluator: inout Evaluator
    ) -> Text? {
        guard splitsAtCommas else {
            return evaluator.search(regex, in: value).map { evaluator.expand(format, .header, groups: $0) }
        }
        var parts: [Text] = []
        var copied: Int = value.lowerBound
        var rest: Text? = value
        while let element: Text = evaluator.sampler.arena.nextElement(of: &rest) {
            guard let groups: MatchGroups = evaluator.search(regex, in: element) else { continue }
            parts += [copied..<element.lowerBound, evaluator.expand(format, .header, groups: groups)]
            copied = element.upperBound
        }
        guard !parts.isEmpty else { return nil }
        let start: Int = evaluator.sampler.arena.end
        for part in parts + [copied..<value.upperBound] { evaluator.sampler.arena.copy(part) }
        return start..<evaluator.sampler.arena.end
    }

    private static func setPath(_ text: Text, _ sampler: inout Sampler) -> Decision.Outcome {
        let query: Text? = sampler.message.query
        sampler.message.query = nil
        sampler.message.setTarget(text, in: sampler.arena)
        // A `?` in the rule's own text starts a query, and the client's follows it.
        if let own: Text = sampler.message.query, let query {
            let start: Int = sampler.arena.copy(own).lowerBound
            sampler.arena.append(literal: "&")
            sampler.message.query = start..<sampler.arena.copy(query).upperBound
        } else if let query {
            sampler.message.query = query
        }
        if sampler.message.path.isEmpty { sampler.message.path = sampler.arena.append(literal: "/") }
        sampler.message.isChanged = true
        guard sampler.hasPath else { return .failed }
        // `set-path /public%[path]` must not let `/../private` out of the prefix.
        return PathReading.climbs(sampler.message.path, in: &sampler.arena) ? .ambiguousPath : .pass
    }
}
