import ClusterModel
public import Primitives

/// One mail, which `curl` sends by SMTP.
public struct MailRequest: Sendable {
    /// In Unicode scalars, which keeps a line within SMTP's 998 bytes.
    private static let longestLine: Int = 240

    /// The arguments of `curl`.
    public let arguments: [String]
    /// The header and the body, for its standard input.
    public let message: String

    /// The arguments with which `curl` lists its protocols.
    public static let versionArguments: [String] = ["-q", "--version"]

    /// Why `curl` cannot send mail, from its output for `versionArguments`; that is nil if it did not run.
    public static func fault(ofCurl version: String?) -> String? {
        guard let version else { return "mail alerts need curl; install it" }
        let protocols: Substring? = version.split(separator: "\n").first { $0.hasPrefix("Protocols:") }
        if protocols?.split(separator: " ").contains("smtp") == true { return nil }
        return "mail alerts need a curl with SMTP; replace curl-minimal and libcurl-minimal with the full packages"
    }

    /// Describes the mail; nil if the route has no recipient.
    ///
    /// `date` has the format of RFC 5322.
    public init?(text: String, to route: AlertRoute, from node: NodeName, date: String) {
        guard let recipient: String = route.value, let server: String = route.options[MailAlert.serverKey] else {
            return nil
        }
        let (sender, helo): (String, String) = MailAlert.identity(route.options, on: node)
        arguments = [
            "-q", "--silent", "--show-error", "--globoff", "--mail-from", sender, "--mail-rcpt", recipient,
            "--upload-file", "-", "smtp://\(server)/\(helo)",
        ]
        // The text may quote a resource agent, whose line breaks must not start a header.
        let characters: [Character] = text.unicodeScalars.map { $0.value < 0x20 ? " " : Character($0) }
        let subject: String = String(characters.prefix(Self.longestLine).map { $0.isASCII ? $0 : "?" })
        let header: [String] = [
            "Date: \(date)", "From: \(sender)", "To: \(recipient)", "Subject: \(subject)",
            "Auto-Submitted: auto-generated", "MIME-Version: 1.0", "Content-Type: text/plain; charset=utf-8",
            "Content-Transfer-Encoding: 8bit", "",
        ]
        let body: [String] = stride(from: 0, to: characters.count, by: Self.longestLine).map {
            String(characters[$0...].prefix(Self.longestLine))
        }
        message = (header + body).joined(separator: "\r\n") + "\r\n"
    }
}
