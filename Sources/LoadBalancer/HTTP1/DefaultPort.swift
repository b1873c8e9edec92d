/// An authority means the same with and without the default port of its scheme (RFC 9110 §4.2.3).
public enum DefaultPort {
    /// The authority without a port that is empty, or 443 for `https` and 80 for `http`.
    public static func removed(from authority: Range<Int>, in bytes: Span<UInt8>, isHTTPS: Bool) -> Range<Int> {
        guard !authority.isEmpty else { return authority }
        let port: StaticString = bytes[authority.upperBound - 1] == Characters.colon ? ":" : isHTTPS ? ":443" : ":80"
        let end: Int = authority.upperBound - port.utf8CodeUnitCount
        // An invalid authority, such as one with two ports, must stay invalid.
        guard end > authority.lowerBound, Characters.equals(bytes, end..<authority.upperBound, port),
            HostText.isValid(bytes, authority)
        else { return authority }
        return authority.lowerBound..<end
    }
}
