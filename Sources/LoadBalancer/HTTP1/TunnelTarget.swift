/// What CONNECT asks for: a host and a port, and nothing else (RFC 9112 §3.2.3).
enum TunnelTarget {
    /// Whether it is of that form, and the Host field means the same; that may leave the port out.
    static func isValid(_ bytes: Span<UInt8>, _ target: Range<Int>, host: Range<Int>?) -> Bool {
        var colon = target.upperBound - 1
        var port = 0
        var unit = 1
        while colon > target.lowerBound, Characters.isDigit(bytes[colon]), unit <= 10_000 {
            port += Int(bytes[colon] &- 0x30) * unit
            unit *= 10
            colon -= 1
        }
        guard bytes[colon] == Characters.colon, (1...65_535).contains(port), HostText.isValid(bytes, target) else {
            return false
        }
        guard let host else { return true }
        return Characters.equals(bytes, host, target) || Characters.equals(bytes, host, target.lowerBound..<colon)
    }
}
