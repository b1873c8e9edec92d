internal import HTTP1

/// Bodies in the chunked coding.
enum ChunkExamination {
    static func run(_ bytes: [UInt8]) throws(BrokenPromise) {
        try RepairFuzzing.checkChunks(bytes)
        var scanner = ChunkScanner()
        let whole = scanner.scan(bytes.span)
        if case .finished(let end) = whole {
            let plain = plainEnd(bytes)
            try BrokenPromise.unless(plain == end, "ends at \(end), for a plain reader at \(plain ?? -1)")
        }
        for cut in Cuts.of(bytes) {
            var scanner = ChunkScanner()
            let (first, second) = (Array(bytes[..<cut]), Array(bytes[cut...]))
            var found = scanner.scan(first.span)
            if found == .more {
                found = scanner.scan(second.span)
                if case .finished(let end) = found { found = .finished(end: end + cut) }
            }
            try BrokenPromise.unless(found == whole, "\(whole), but \(found) when cut at \(cut)")
        }
    }

    /// Where the simplest reader finds the end; nil where it finds none.
    private static func plainEnd(_ bytes: [UInt8]) -> Int? {
        var rest = bytes[...]
        while let end = rest.firstRange(of: [0x0D, 0x0A]) {
            let digits = rest[..<end.lowerBound].prefix { $0 != UInt8(ascii: ";") }
            guard let size = Int(String(decoding: digits, as: UTF8.self), radix: 16) else { return nil }
            rest = rest[end.upperBound...]
            if size == 0 {
                if rest.starts(with: [0x0D, 0x0A]) { return rest.startIndex + 2 }
                return rest.firstRange(of: Array("\r\n\r\n".utf8))?.upperBound
            }
            guard rest.count >= size + 2 else { return nil }
            rest = rest.dropFirst(size + 2)
        }
        return nil
    }
}

/// The persistence cookie among a client's and a server's others.
enum CookieExamination {
    private static let name = Array("SRV".utf8)
    private static let server = Array("s1".utf8)

    static func run(_ bytes: [UInt8]) throws(BrokenPromise) {
        let request = Array("GET / HTTP/1.1\r\nHost: a\r\nCookie: ".utf8) + bytes + Array("\r\n\r\n".utf8)
        var head = RequestHead()
        if case .complete(let end) = head.read(request.span), !head.nominates {
            try examine(head, Array(request[..<end]))
        }
        let response = Array("HTTP/1.1 200 OK\r\nSet-Cookie: ".utf8) + bytes + Array("\r\n\r\n".utf8)
        var answer = ResponseHead()
        if case .complete(let end) = answer.read(response.span, to: .get), !answer.nominates {
            try examine(answer, Array(response[..<end]))
        }
    }

    // MARK: Requests

    private static func examine(_ head: RequestHead, _ bytes: [UInt8]) throws(BrokenPromise) {
        let pairs = plainPairs(bytes)
        let values = pairs.compactMap { value($0) }
        let found = ranges(head, bytes).map { Array(bytes[$0]) }
        try BrokenPromise.unless(found == values, "found \(found.map(text)), there are \(values.map(text))")
        for range in ranges(head, bytes) { try examineDates(bytes, range) }
        guard let bare = RequestExamination.write(head, bytes, cookie: name, .removed),
            let short = RequestExamination.write(head, bytes, cookie: name, .withoutPrefix)
        else { return }
        let others = pairs.filter { value($0) == nil }
        try BrokenPromise.unless(plainPairs(bare) == others, "not only that cookie was taken out: \(text(bare))")
        let cut = pairs.map { pair -> [UInt8] in
            guard let value = value(pair), let mark = value.firstIndex(of: UInt8(ascii: "~")) else { return pair }
            return PlainHead.trimmed((pair.dropLast(value.count) + value[(mark + 1)...])[...])
        }
        try BrokenPromise.unless(plainPairs(short) == cut, "more than the prefix is gone: \(text(short))")
    }

    private static func ranges(_ read: RequestHead, _ bytes: [UInt8]) -> [Range<Int>] {
        var head = read
        var position = CookieScan.Position()
        var ranges: [Range<Int>] = []
        while let range = CookieScan.next(name.span, in: &head, bytes.span, &position) { ranges.append(range) }
        return ranges
    }

    /// Dates that are written as they were read are the same dates.
    private static func examineDates(_ bytes: [UInt8], _ value: Range<Int>) throws(BrokenPromise) {
        let own = CookieScan.server(in: value, before: UInt8(ascii: "|"), bytes.span)
        let dates = CookieDates(reading: bytes.span, own.upperBound..<value.upperBound)
        for now in [0, dates.last, 1_800_000_000] {
            _ = dates.age(now: now, maxIdle: 60, maxLife: 3600)
            _ = dates.isStale(now: now, maxIdle: 60, maxLife: 3600)
        }
        guard dates.last > 0 else { return }
        let written = HeadExamination.written { writer in
            CookieDates.append(now: dates.last, hasLife: dates.first > 0, first: dates.first, into: &writer)
        }
        let copy = written ?? []
        let again = CookieDates(reading: copy.span, 0..<copy.count)
        try BrokenPromise.unless(again == dates, "dates \(dates) became \(again)")
    }

    /// All cookies of a request, each without blanks around it.
    private static func plainPairs(_ head: [UInt8]) -> [[UInt8]] {
        PlainHead(head).values("cookie").flatMap { line in
            line.split(separator: UInt8(ascii: ";")).map(PlainHead.trimmed).filter { !$0.isEmpty }
        }
    }

    /// The value of a pair that is the persistence cookie.
    private static func value(_ pair: [UInt8]) -> [UInt8]? {
        guard let sign = pair.firstIndex(of: UInt8(ascii: "=")), PlainHead.trimmed(pair[..<sign]) == name else {
            return nil
        }
        return PlainHead.trimmed(pair[(sign + 1)...])
    }

    // MARK: Responses

    private static func examine(_ read: ResponseHead, _ bytes: [UInt8]) throws(BrokenPromise) {
        var head = read
        let lines = PlainHead(bytes).values("set-cookie")
        let values = lines.map { value(PlainHead.trimmed($0.prefix { $0 != UInt8(ascii: ";") })) }
        let sets = values.contains { $0 != nil }
        try BrokenPromise.unless(head.sets(name.span, bytes.span) == sets, "sets the cookie: \(sets)")
        let wanted: [(ResponseCookie, ([UInt8]) -> [UInt8]?)] = [
            (.removed, { _ in nil }), (.replaced, { _ in server }), (.prefixed, { server + [UInt8(ascii: "~")] + $0 }),
        ]
        for (treatment, change) in wanted {
            guard let sent = ResponseExamination.write(head, bytes, cookie: name, treatment, server: server) else {
                continue
            }
            let after = PlainHead(sent).values("set-cookie").map { line in
                value(PlainHead.trimmed(line.prefix { $0 != UInt8(ascii: ";") }))
            }
            let expected = values.filter { $0 == nil || treatment != .removed }.map { $0.flatMap(change) }
            try BrokenPromise.unless(after == expected, "\(treatment) became \(text(sent))")
        }
    }
}
