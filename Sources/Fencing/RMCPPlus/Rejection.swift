/// Why a datagram was dropped: it is counted, answered by nothing, and the wait goes on.
public enum Rejection: Error, Hashable, Sendable, CustomStringConvertible {
    /// Its lengths or fixed fields are not those of the format.
    case malformed
    /// It belongs to another session, attempt or question.
    case foreign
    /// It is not both signed and encrypted, as everything in a session is.
    case unprotected
    /// Its AuthCode is wrong: forged, damaged, or of another session.
    case wrongCode
    /// Its sequence number was seen before, or is far from those seen.
    case repeated
    /// It was signed, but its padding is not that of the format.
    case padding

    /// The text form.
    public var description: String {
        switch self {
        case .malformed: "malformed"
        case .foreign: "not a response to the pending request"
        case .unprotected: "not signed and encrypted"
        case .wrongCode: "with a wrong signature"
        case .repeated: "repeated"
        case .padding: "with wrong padding"
        }
    }
}
