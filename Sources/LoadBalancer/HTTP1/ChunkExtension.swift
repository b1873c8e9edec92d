/// Where a chunk's size line stands within its extensions (RFC 9112 §7.1.1): `;name`, `;name=token` or `;name="text"`, any
/// number of them.
///
/// They mean nothing here and pass on as they are. So each must be one for every reader: in an open quotation, or behind a
/// `;` without a name, another server may look for the end of the line elsewhere.
enum ChunkExtension: UInt8 {
    /// Behind a `;`: a name must come.
    case start
    case name
    /// Blanks behind a name: a value or the next extension must come.
    case afterName
    /// Behind a `=`: a value must come.
    case value
    case token
    case quoted
    /// Behind a backslash in quotes.
    case escaped
    /// Behind the closing quote.
    case closed
    /// Blanks behind a value: the next extension must come.
    case afterValue

    /// Whether the line may end here.
    var mayEnd: Bool { self == .name || self == .token || self == .closed }

    /// Where it stands after another byte; nil for one that must not stand here.
    func next(_ byte: UInt8) -> ChunkExtension? {
        let isBlank = Characters.isBlank(byte)
        switch self {
        case .start:
            if isBlank { return .start }
            return Characters.isToken(byte) ? .name : nil
        case .name:
            if Characters.isToken(byte) { return .name }
            return isBlank ? .afterName : Self.behindName(byte)
        case .afterName: return isBlank ? .afterName : Self.behindName(byte)
        case .value:
            if isBlank { return .value }
            if byte == UInt8(ascii: "\"") { return .quoted }
            return Characters.isToken(byte) ? .token : nil
        case .token:
            if Characters.isToken(byte) { return .token }
            return isBlank ? .afterValue : Self.behindValue(byte)
        case .quoted:
            if byte == UInt8(ascii: "\"") { return .closed }
            if byte == UInt8(ascii: "\\") { return .escaped }
            return Self.isText(byte) ? .quoted : nil
        case .escaped: return Self.isText(byte) ? .quoted : nil
        case .closed, .afterValue: return isBlank ? .afterValue : Self.behindValue(byte)
        }
    }

    private static func behindName(_ byte: UInt8) -> ChunkExtension? {
        byte == UInt8(ascii: "=") ? .value : behindValue(byte)
    }

    private static func behindValue(_ byte: UInt8) -> ChunkExtension? { byte == UInt8(ascii: ";") ? .start : nil }

    /// Bytes of quoted text (RFC 9110 §5.6.4).
    private static func isText(_ byte: UInt8) -> Bool { byte >= 0x20 && byte != 0x7F || byte == Characters.tab }
}
