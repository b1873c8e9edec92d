public import LoadBalancerModel

/// A header as it is sent.
public struct ProxyHeaderBytes: Sendable {
    /// The bytes, as many as `count` says.
    public private(set) var bytes = InlineArray<112, UInt8>(repeating: 0)
    /// How many there are; never more than the longest line has.
    public private(set) var count = 0

    /// The most that there can be.
    public static let most = 112

    fileprivate init() {}

    fileprivate mutating func append(_ byte: UInt8) {
        bytes[count] = byte
        count += 1
    }

    fileprivate mutating func append(_ text: StaticString) {
        for index in 0..<text.utf8CodeUnitCount { append(unsafe text.utf8Start[index]) }
    }

    fileprivate mutating func append(command: UInt8, kind: UInt8, length: UInt8) {
        append(command)
        append(kind)
        append(0)
        append(length)
    }

    fileprivate mutating func append(port: UInt16) {
        append(UInt8(port >> 8))
        append(UInt8(port & 255))
    }

    fileprivate mutating func append(number: Int, base: Int) {
        var unit = 1
        while number / unit >= base { unit *= base }
        while unit > 0 {
            let digit = UInt8(number / unit % base)
            append(digit < 10 ? 0x30 + digit : 0x57 + digit)
            unit /= base
        }
    }
}

extension ProxyHeader {
    /// The header in the form that a server expects.
    ///
    /// One that names nobody is `UNKNOWN` in text, and in bytes the command LOCAL, which health checks send.
    public func encoded(_ version: ProxyHeaderVersion) -> ProxyHeaderBytes {
        switch version {
        case .v1: line
        case .v2: block
        }
    }

    private var block: ProxyHeaderBytes {
        var out = ProxyHeaderBytes()
        for index in Self.signature.indices { out.append(Self.signature[index]) }
        switch family {
        case .own:
            // LOCAL, of no family, and nothing that follows.
            out.append(command: 0x20, kind: 0, length: 0)
            return out
        case .v4: out.append(command: 0x21, kind: 0x11, length: 12)
        case .v6: out.append(command: 0x21, kind: 0x21, length: 36)
        }
        let width = family == .v4 ? 4 : 16
        for index in 0..<width { out.append(source.address[index]) }
        for index in 0..<width { out.append(destination.address[index]) }
        out.append(port: source.port)
        out.append(port: destination.port)
        return out
    }

    private var line: ProxyHeaderBytes {
        var out = ProxyHeaderBytes()
        switch family {
        case .own:
            out.append("PROXY UNKNOWN\r\n")
            return out
        case .v4: out.append("PROXY TCP4 ")
        case .v6: out.append("PROXY TCP6 ")
        }
        append(source.address, to: &out)
        out.append(" ")
        append(destination.address, to: &out)
        out.append(" ")
        out.append(number: Int(source.port), base: 10)
        out.append(" ")
        out.append(number: Int(destination.port), base: 10)
        out.append("\r\n")
        return out
    }

    private func append(_ address: InlineArray<16, UInt8>, to out: inout ProxyHeaderBytes) {
        if family == .v4 {
            for index in 0..<4 {
                if index > 0 { out.append(".") }
                out.append(number: Int(address[index]), base: 10)
            }
            return
        }
        let gap = Self.longestZeros(address)
        var word = 0
        while word < 8 {
            if word == gap.lowerBound, !gap.isEmpty {
                out.append("::")
                word = gap.upperBound
                continue
            }
            if word > 0, word != gap.upperBound || gap.isEmpty { out.append(":") }
            out.append(number: Int(address[2 * word]) << 8 | Int(address[2 * word + 1]), base: 16)
            word += 1
        }
    }

    /// The first longest run of two or more zero words, for which `::` stands (RFC 5952 §4.2).
    private static func longestZeros(_ address: InlineArray<16, UInt8>) -> Range<Int> {
        var longest = 0..<0
        var start = 0
        for word in 0..<8 {
            guard address[2 * word] == 0, address[2 * word + 1] == 0 else {
                start = word + 1
                continue
            }
            if word + 1 - start >= 2, word + 1 - start > longest.count { longest = start..<(word + 1) }
        }
        return longest
    }
}
