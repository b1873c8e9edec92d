/// Follows a chunked body through any number of reads, strictly (RFC 9112 §7.1), without touching it.
///
/// A plain value of a few bytes: it lives inside a connection's record.
public struct ChunkScanner: Sendable {
    private enum State: UInt8 {
        case size, sizeLF, data, dataCR, dataLF, extensions
        case trailerStart, trailerName, trailerValue, trailerLF, endLF
    }

    private var state = State.size
    private var digits: UInt8 = 0
    private var part = ChunkExtension.start
    private var line: UInt16 = 0
    private var trailers: UInt16 = 0
    private var remaining: Int64 = 0

    /// What a scan found.
    public enum Progress: Equatable, Sendable {
        /// All bytes belong to the body and more follow.
        case more
        /// The body ends before this offset.
        case finished(end: Int)
        /// No chunked body.
        case malformed
    }

    /// At the start of a body.
    public init() {}

    /// Goes on with the next bytes of the body, which start at `start`.
    public mutating func scan(_ bytes: Span<UInt8>, from start: Int = 0) -> Progress {
        var at = start
        while at < bytes.count {
            if state == .data {
                let run = min(remaining, Int64(bytes.count - at))
                remaining -= run
                at += Int(run)
                if remaining == 0 { state = .dataCR }
                continue
            }
            let byte = bytes[at]
            at += 1
            if state == .endLF { return byte == Characters.lf ? .finished(end: at) : .malformed }
            guard step(byte) else { return .malformed }
        }
        return .more
    }

    /// What some bytes of a body are.
    public enum Part: Sendable {
        /// The content of a chunk.
        case data
        /// The lines around it, and the last chunk.
        case framing
        /// The trailer section with the empty line that ends the body.
        case trailers
    }

    /// Takes the next bytes of a well-formed body that are all of one kind; returns that, and where they end.
    public mutating func nextPart(_ bytes: Span<UInt8>, from start: Int) -> (part: Part, end: Int) {
        let (part, end): (Part, Int) =
            switch state {
            case .data: (.data, start + Int(min(remaining, Int64(bytes.count - start))))
            case .size, .sizeLF, .dataCR, .dataLF, .extensions: (.framing, start + 1)
            default: (.trailers, bytes.count)
            }
        _ = scan(bytes.extracting(start..<end))
        return (part, end)
    }

    /// Like `scan`, but accepts a bare LF as a line end and blanks after a size, and writes the body without them.
    ///
    /// A bare LF in a chunk extension stays malformed, because readers disagree on whether it ends the line.
    ///
    /// - Parameters:
    ///   - bytes: The next bytes of the body.
    ///   - out: Receives their well-formed equivalent, at most `ResponseRepair.growth` times as long.
    /// - Returns: What `scan` would, with offsets into `bytes`.
    public mutating func repair(_ bytes: Span<UInt8>, into out: inout HeadWriter) -> Progress {
        var at: Int = 0
        while at < bytes.count {
            if state == .data {
                let data: Range<Int> = at..<(at + Int(min(remaining, Int64(bytes.count - at))))
                _ = scan(bytes.extracting(data))
                out.append(bytes, data)
                at = data.upperBound
                continue
            }
            let byte: UInt8 = bytes[at]
            at += 1
            if state == .size, digits > 0, Characters.isBlank(byte) {
                // `line` counts the blanks, which no further digit may follow.
                line += 1
                guard Int(line) < HeadLimits.chunkLineBytes else { return .malformed }
                continue
            }
            if state == .size, line > 0, Characters.hex(byte) != 255 { return .malformed }
            if byte == Characters.lf, acceptsBareLineFeed {
                guard step(Characters.cr) else { return .malformed }
                out.append(Characters.cr)
            }
            out.append(byte)
            if state == .endLF { return byte == Characters.lf ? .finished(end: at) : .malformed }
            guard step(byte) else { return .malformed }
        }
        return .more
    }

    private var acceptsBareLineFeed: Bool {
        state == .size || state == .dataCR || state == .trailerStart || state == .trailerValue
    }

    private mutating func step(_ byte: UInt8) -> Bool {
        switch state {
        case .size: return size(byte)
        case .extensions: return extensionByte(byte)
        case .sizeLF:
            guard byte == Characters.lf else { return false }
            state = remaining == 0 ? .trailerStart : .data
            digits = 0
            line = 0
            return true
        case .dataCR: return expect(byte, Characters.cr, then: .dataLF)
        case .dataLF: return expect(byte, Characters.lf, then: .size)
        case .trailerStart, .trailerName, .trailerValue, .trailerLF: return trailer(byte)
        case .data, .endLF: return false
        }
    }

    private mutating func expect(_ byte: UInt8, _ wanted: UInt8, then next: State) -> Bool {
        state = next
        return byte == wanted
    }

    private mutating func size(_ byte: UInt8) -> Bool {
        let digit = Characters.hex(byte)
        if digit != 255 {
            // 15 digits are 2^60; no body is that long and nothing overflows.
            guard digits < 15 else { return false }
            remaining = (digits == 0 ? 0 : remaining) << 4 | Int64(digit)
            digits += 1
            return true
        }
        guard digits > 0 else { return false }
        if byte == Characters.cr {
            state = .sizeLF
            return true
        }
        state = .extensions
        part = .start
        return byte == UInt8(ascii: ";")
    }

    private mutating func extensionByte(_ byte: UInt8) -> Bool {
        if byte == Characters.cr {
            state = .sizeLF
            return part.mayEnd
        }
        line += 1
        guard Int(line) < HeadLimits.chunkLineBytes, let next = part.next(byte) else { return false }
        part = next
        return true
    }

    private mutating func trailer(_ byte: UInt8) -> Bool {
        trailers += 1
        guard Int(trailers) < HeadLimits.trailerBytes else { return false }
        switch state {
        case .trailerStart:
            if byte == Characters.cr {
                state = .endLF
                return true
            }
            state = .trailerName
            return Characters.isToken(byte)
        case .trailerName:
            if byte == Characters.colon {
                state = .trailerValue
                return true
            }
            return Characters.isToken(byte)
        case .trailerValue:
            if byte == Characters.cr {
                state = .trailerLF
                return true
            }
            return byte >= 0x20 && byte != 0x7F || byte == Characters.tab
        default: return expect(byte, Characters.lf, then: .trailerStart)
        }
    }
}
