import Primitives

/// When a certificate that the proxy uses expires.
public struct CertificateExpiry: Hashable, Codable, Sendable {
    /// The file that contains it.
    public var path: String
    /// Its common name, which may be empty.
    public var commonName: String
    /// The end of its validity, in seconds since 1970.
    public var notAfter: Int64
    /// Whether the cluster stores it, so that replacing the file has no effect; nil: no.
    public var isStored: Bool?

    /// The most certificates that a proxy reports: those that expire first.
    public static let mostReported: Int = 32
    private static let day: Int64 = 86_400
    private static let warningPeriod: Int64 = 30 * day

    /// Describes a certificate.
    public init(path: String, commonName: String, notAfter: Int64) {
        self.path = path
        self.commonName = commonName
        self.notAfter = notAfter
    }

    /// How to replace it.
    public var remedy: String {
        isStored == true ? "replace it with haven lb cert load \(path) --from FILE" : "replace it on every node"
    }

    /// The status warning at a time in seconds since 1970; nil while more than 30 days are left.
    public func warning(at now: Int64) -> String? {
        guard notAfter <= now + Self.warningPeriod else { return nil }
        let date: CivilDate = CivilDate(daysSince1970: Int(notAfter / Self.day))
        let text: String = [date.year, date.month, date.day].map { $0.zeroPadded(to: 2) }.joined(separator: "-")
        let subject: String = "the certificate \(commonName.isEmpty ? "" : "\"\(commonName)\" ")in \(path)"
        guard notAfter >= now else { return "\(subject) expired on \(text); \(remedy)" }
        let days: Int64 = (notAfter - now) / Self.day
        let left: String = days == 0 ? "within a day" : days == 1 ? "in 1 day" : "in \(days) days"
        return "\(subject) expires on \(text), \(left); \(remedy)"
    }
}
