/// What a fetch, converter or action does with an entry of a stick table.
public enum CounterOperation: Hashable, Sendable {
    /// The value.
    case read(Counter)
    /// A count of bytes, divided by 1024.
    case kilobytes(Counter)
    /// Adds one, and yields the new value.
    case increment(Counter)
    /// Stores a value, and yields the previous one.
    case set(Counter, Int64)
    /// Whether the entry exists.
    case exists
    /// How many connections and requests track the entry.
    case trackers

    /// The counter that it reads or changes.
    public var counter: Counter? {
        switch self {
        case .read(let counter), .kilobytes(let counter), .increment(let counter), .set(let counter, _): counter
        case .exists, .trackers: nil
        }
    }

    /// Whether it changes the entry.
    public var isChange: Bool {
        switch self {
        case .increment, .set: true
        default: false
        }
    }
}

/// The name of a variable, such as `txn.host`.
public struct Variable: Hashable, Sendable {
    /// How long a variable lasts.
    public enum Scope: String, CaseIterable, Hashable, Sendable {
        case session = "sess"
        case transaction = "txn"
        case request = "req"
        case response = "res"
    }

    /// The part before the first dot.
    public let scope: Scope
    /// The whole name.
    public let name: [UInt8]
}

/// An integer argument of a converter, which may be a variable.
public enum Operand: Hashable, Sendable {
    case number(Int64)
    case variable(Variable)
}

/// A property of the client's TLS session or certificate.
public enum TLSProperty: Hashable, Sendable {
    /// Which part of a distinguished name to return.
    public enum NamePart: Hashable, Sendable {
        /// All of it, as `/C=FR/CN=name`.
        case whole
        /// All of it, as `CN=name,C=FR`.
        case rfc2253
        /// The value of one attribute. Occurrence 1 is the first, and -1 the last.
        case attribute(String, occurrence: Int)
    }

    case version, cipher, keyBits, applicationProtocol, isResumed, hasServerName
    /// `ssl_c_used`, and `ssl_fc_has_crt`, which is false on a resumed session.
    case usesCertificate, sentCertificate
    case verifyResult, certificate, chain, serialNumber, fingerprint, notBefore, notAfter
    case certificateVersion, keyAlgorithm, signatureAlgorithm
    case subject(NamePart)
    case issuer(NamePart)
}
