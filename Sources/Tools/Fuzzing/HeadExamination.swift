internal import HTTP1

/// What holds for the heads of both directions.
enum HeadExamination {
    /// Room for the longest head with all that is added to it.
    private static let room = 65_536

    /// However much of a head has come, what is said of it is what the whole will say, or that more is needed.
    static func compareCuts(
        _ bytes: [UInt8],
        _ whole: HeadProgress,
        _ read: ([UInt8]) -> HeadProgress
    ) throws(BrokenPromise) {
        for cut in Cuts.of(bytes) {
            let part = read(Array(bytes[..<cut]))
            let isRight =
                switch whole {
                case .complete(let end): part == (cut < end ? .incomplete : whole)
                case .incomplete: part == .incomplete
                case .refused: part == .incomplete || part == whole
                }
            try BrokenPromise.unless(isRight, "\(whole), but \(part) of the first \(cut) bytes")
        }
    }

    /// What a head writes; nil when it does not fit.
    static func written(_ write: (inout HeadWriter) -> Void) -> [UInt8]? {
        var result: [UInt8]?
        withUnsafeTemporaryAllocation(of: UInt8.self, capacity: room) { memory in
            guard let base = memory.baseAddress else { return }
            var writer = HeadWriter(base: base, capacity: memory.count)
            write(&writer)
            if !writer.overflowed { result = Array(memory[..<writer.count]) }
        }
        return result
    }

    /// Whether a head that grew by being rewritten is beyond what would be taken again.
    static func isBeyondLimits(_ head: [UInt8]) -> Bool {
        head.count > HeadLimits.headBytes || PlainHead(head).lines.count > HeadLimits.fields
    }
}

/// A head as the simplest reader sees it, to tell what a careless neighbour would make of ours.
struct PlainHead {
    /// The field lines: names in lower case, and values without blanks around them.
    let lines: [(name: String, value: [UInt8])]
    /// Whether there is a line that readers could understand in several ways.
    let isDoubtful: Bool

    init(_ head: [UInt8]) {
        var isDoubtful = !head.suffix(4).elementsEqual("\r\n\r\n".utf8)
        var lines: [(name: String, value: [UInt8])] = []
        for line in head.dropLast(4).split(separator: 0x0A, omittingEmptySubsequences: false).dropFirst() {
            let text = line.last == 0x0D ? line.dropLast() : line
            let name = text.prefix { $0 != UInt8(ascii: ":") }
            let hasControls = text.contains { $0 < 0x20 && $0 != 0x09 || $0 == 0x7F }
            if name.isEmpty || name.count == text.count || name.contains(0x20) || hasControls { isDoubtful = true }
            let value = Self.trimmed(text.dropFirst(name.count + 1))
            lines.append((String(decoding: name, as: UTF8.self).lowercased(), value))
        }
        self.isDoubtful = isDoubtful
        self.lines = lines
    }

    func values(_ name: String) -> [[UInt8]] { lines.filter { $0.name == name }.map(\.value) }

    /// Whether it says of its body this and nothing else; a length of -1 is none.
    func frames(_ isChunked: Bool, _ length: Int64) -> Bool {
        let codings = values("transfer-encoding")
        let lengths = values("content-length")
        if isChunked { return lengths.isEmpty && codings.count == 1 && codings[0].elementsEqual("chunked".utf8) }
        return codings.isEmpty && lengths == (length < 0 ? [] : [Array("\(length)".utf8)])
    }

    static func trimmed(_ bytes: ArraySlice<UInt8>) -> [UInt8] {
        func isBlank(_ byte: UInt8) -> Bool { byte == 0x20 || byte == 0x09 }
        let start = bytes.drop(while: isBlank)
        return Array(start.reversed().drop(while: isBlank).reversed())
    }
}

/// Requests.
enum RequestExamination {
    /// Has many things to forget.
    private static let earlier = Array(
        """
        OPTIONS http://a/x HTTP/1.1\r\nHost: a\r\nConnection: close, upgrade, X-Y\r\nX-Y: 1\r\nCookie: a=1\r\n\
        Upgrade: websocket\r\nExpect: 100-continue\r\n\r\n
        """.utf8
    )

    static func run(_ bytes: [UInt8]) throws(BrokenPromise) {
        var head = RequestHead()
        let progress = head.read(bytes.span)
        var used = RequestHead()
        _ = used.read(earlier.span)
        try HeadExamination.compareCuts(bytes, progress) { used.read($0.span) }
        guard case .complete(let end) = progress else { return }
        try BrokenPromise.unless(end <= bytes.count, "a head that ends behind its bytes")
        _ = used.read(earlier.span)
        _ = used.read(bytes.span)
        let address = Array("10.0.0.1".utf8)
        guard let sent = write(head, bytes), let again = write(used, bytes), let marked = write(head, bytes, address)
        else { return }
        try BrokenPromise.unless(sent == again, "a head depends on the one before")
        try inspect(sent, head)
        try inspect(marked, head)
        if HeadExamination.isBeyondLimits(sent) { return }
        var second = RequestHead()
        _ = second.read(sent.span)
        try BrokenPromise.unless(write(second, sent) == sent, "written again it is another head: \(text(sent))")
    }

    /// What a server gets is what it would get from a client that leaves no doubt, and the same request.
    private static func inspect(_ sent: [UInt8], _ head: RequestHead) throws(BrokenPromise) {
        let plain = PlainHead(sent)
        let length = head.framing == .length ? head.contentLength : -1
        try BrokenPromise.unless(!plain.isDoubtful, "a doubtful line: \(text(sent))")
        try BrokenPromise.unless(plain.frames(head.framing == .chunked, length), "framed otherwise: \(text(sent))")
        let hosts = plain.values("host").count
        try BrokenPromise.unless(hosts == 1 || hosts == 0 && head.minorVersion == 0, "\(hosts) hosts: \(text(sent))")
        if HeadExamination.isBeyondLimits(sent) { return }
        var second = RequestHead()
        let progress = second.read(sent.span)
        try BrokenPromise.unless(progress == .complete(end: sent.count), "\(progress) once written: \(text(sent))")
        let isSame =
            second.method == head.method && second.framing == head.framing
            && second.contentLength == head.contentLength && second.wantsUpgrade == head.wantsUpgrade
        try BrokenPromise.unless(isSame, "another request once written: \(text(sent))")
    }

    static func write(
        _ read: RequestHead,
        _ bytes: [UInt8],
        _ address: [UInt8] = [],
        cookie: [UInt8] = [],
        _ treatment: RequestCookie = .untouched
    ) -> [UInt8]? {
        var head = read
        return HeadExamination.written { writer in
            let edits = RequestEdits(cookie: cookie.span, treatment, forwardedFor: address.span)
            head.write(bytes.span, edits: edits, into: &writer)
        }
    }
}

/// Responses.
enum ResponseExamination {
    static func run(_ bytes: [UInt8]) throws(BrokenPromise) {
        for method in [Method.get, .head] {
            for mayUpgrade in [false, true] { try run(bytes, to: method, mayUpgrade) }
        }
        try RepairFuzzing.checkHead(bytes)
    }

    static func run(_ bytes: [UInt8], to method: Method, _ mayUpgrade: Bool) throws(BrokenPromise) {
        var head = ResponseHead()
        let progress = head.read(bytes.span, to: method, mayUpgrade: mayUpgrade)
        var used = head
        try HeadExamination.compareCuts(bytes, progress) { used.read($0.span, to: method, mayUpgrade: mayUpgrade) }
        guard case .complete(let end) = progress else { return }
        try BrokenPromise.unless(end <= bytes.count, "a head that ends behind its bytes")
        try BrokenPromise.unless(head.status != 101 || mayUpgrade, "a change of protocol that nobody asked for")
        guard let sent = write(head, bytes) else { return }
        let plain = PlainHead(sent)
        try BrokenPromise.unless(!plain.isDoubtful, "a doubtful line: \(text(sent))")
        let isFramed = plain.frames(head.framing == .chunked, head.contentLength)
        try BrokenPromise.unless(isFramed, "framed otherwise: \(text(sent))")
        if HeadExamination.isBeyondLimits(sent) { return }
        var second = ResponseHead()
        let taken = second.read(sent.span, to: method, mayUpgrade: mayUpgrade)
        try BrokenPromise.unless(taken == .complete(end: sent.count), "\(taken) once written: \(text(sent))")
        let isSame = second.status == head.status && second.framing == head.framing
        try BrokenPromise.unless(isSame, "another response once written: \(text(sent))")
        try BrokenPromise.unless(write(second, sent) == sent, "written again it is another head: \(text(sent))")
    }

    static func write(
        _ read: ResponseHead,
        _ bytes: [UInt8],
        cookie: [UInt8] = [],
        _ treatment: ResponseCookie = .untouched,
        server: [UInt8] = []
    ) -> [UInt8]? {
        var head = read
        let nothing: [UInt8] = []
        return HeadExamination.written { writer in
            let edits = ResponseEdits(
                cookie: cookie.span,
                treatment,
                serverValue: server.span,
                addedCookie: nothing.span,
                marksPrivate: false,
                connection: .absent,
                date: nothing.span
            )
            head.write(bytes.span, edits: edits, into: &writer)
        }
    }
}

/// Bytes for a message.
func text(_ bytes: [UInt8]) -> String { String(decoding: bytes, as: UTF8.self).debugDescription }
