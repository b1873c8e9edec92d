import HTTP1

/// Tracks how much of a request or response body is still to come.
struct Body {
    private(set) var framing: Framing
    /// Whether a read error is the regular end: a server that closes with unread input resets after its last data.
    var endsWithError: Bool = false
    /// Whether chunk lines pass through `repair` instead of `consume`.
    var needsRepair: Bool = false
    /// The bytes left of a body with Content-Length.
    private(set) var remaining: Int64
    /// The bytes read so far, including chunk framing.
    var relayed: Int64 = 0
    /// What compresses the body on its way to the client; nil if it passes unchanged.
    var compressor: Unmanaged<Compressor>?
    private var chunks: ChunkScanner = ChunkScanner()

    @inline(__always)
    init(_ framing: Framing = .none, length: Int64 = 0) {
        self.framing = framing
        remaining = length
    }

    @inline(__always)
    var isComplete: Bool { framing == .none || (framing == .length && remaining == 0) }

    /// Returns how many of these bytes belong to the body; nil if they violate the chunked coding.
    mutating func consume(_ bytes: BytePointer, _ count: Int) -> Int? {
        switch framing {
        case .none: return 0
        case .untilClose: return count
        case .length:
            let used: Int64 = min(Int64(count), remaining)
            remaining -= used
            return Int(used)
        case .chunked:
            let view: ByteView = ByteView(start: bytes, count: count)
            switch chunks.scan(view.span) {
            case .more: return count
            case .finished(let end):
                framing = .none
                return end
            case .malformed: return nil
            }
        }
    }

    /// `consume` for a chunked body that is rewritten to `target`, which has `ResponseRepair.growth` times the space.
    mutating func repair(_ bytes: ByteView, into target: BytePointer) -> (used: Int, written: Int)? {
        var writer: HeadWriter = HeadWriter(base: target, capacity: bytes.count * ResponseRepair.growth)
        switch chunks.repair(bytes.span, into: &writer) {
        case .more: return (bytes.count, writer.count)
        case .finished(let end):
            framing = .none
            return (end, writer.count)
        case .malformed: return nil
        }
    }

    /// Counts bytes that were relayed without `consume`.
    mutating func skip(_ count: Int) {
        if framing == .length { remaining -= Int64(count) }
        relayed &+= Int64(count)
    }
}

/// A complete head with the bytes that were read along with it.
///
/// Valid until the next read or `keepInput`.
struct Message {
    let base: BytePointer
    /// All bytes, the head included.
    let count: Int
    let headCount: Int
    /// The head as it was read, or as rules have changed it.
    var head: ByteView
    /// How many of the bytes behind the head belong to the body; set by `beginBody`.
    private(set) var bodyCount: Int

    init(base: BytePointer, count: Int, headCount: Int, bodyCount: Int = 0) {
        self.base = base
        self.count = count
        self.headCount = headCount
        head = ByteView(start: base, count: headCount)
        self.bodyCount = bodyCount
    }

    var body: BytePointer { base + headCount }
    /// The bytes behind the body, such as a pipelined request.
    var rest: BytePointer { body + bodyCount }
    var restCount: Int { count - headCount - bodyCount }

    /// Counts the bytes behind the head towards the body; false if they are malformed.
    @inline(__always)
    mutating func beginBody(_ state: inout Body) -> Bool {
        guard let used = state.consume(body, count - headCount) else { return false }
        bodyCount = used
        state.relayed = Int64(used)
        return true
    }
}
