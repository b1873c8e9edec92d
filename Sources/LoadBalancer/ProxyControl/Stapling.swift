/// The file `CERTIFICATE.ocsp` as the agent found it.
public struct PlannedStaple: Hashable, Codable, Sendable {
    /// What follows the certificate's path.
    public static let suffix: String = ".ocsp"
    /// The largest response; real ones have a few KiB.
    public static let mostBytes: Int = 16_384

    /// The response in hexadecimal digits.
    public var response: String
    /// The PEM text of `CERTIFICATE.issuer`, if that exists.
    public var issuer: String?
    /// Why the file could not be read; nil if it could.
    public var fault: String?

    /// Describes the file.
    public init(response: String, issuer: String? = nil, fault: String? = nil) {
        (self.response, self.issuer, self.fault) = (response, issuer, fault)
    }
}

/// What a proxy makes of an OCSP response.
public struct StapleReport: Hashable, Codable, Sendable {
    /// The most responses that a proxy reports: those with a fault, and then those that expire first.
    public static let mostReported: Int = 256

    /// The file of the response.
    public var path: String
    /// When it is stapled, in seconds since 1970; nil for never.
    public var validity: Range<Int64>?
    /// Why it is never stapled.
    public var fault: String?
    /// Whether it reports the certificate as revoked.
    public var isRevoked: Bool

    /// Describes a response.
    public init(path: String, validity: Range<Int64>? = nil, fault: String? = nil, isRevoked: Bool = false) {
        (self.path, self.validity, self.fault, self.isRevoked) = (path, validity, fault, isRevoked)
    }

    /// The status warning at a time in seconds since 1970; nil while a good response is stapled.
    public func warning(at now: Int64) -> String? {
        let subject: String = "the OCSP response in \(path)"
        if isRevoked { return "\(subject) reports the certificate as revoked" }
        guard let validity else { return "\(subject) is not stapled: \(fault ?? "it cannot be used")" }
        if validity.contains(now) { return nil }
        return "\(subject) is not stapled: it \(now < validity.upperBound ? "is not valid yet" : "has expired")"
    }
}
