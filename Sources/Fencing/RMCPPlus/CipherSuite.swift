/// The cipher suites of IPMI 2.0 (22.15.2) that keep commands authentic and secret; this client knows no others.
///
/// Suite 0 asks for no password at all, 1, 2, 15 and 16 leave commands unsigned or readable, and 6 to 14 rest on MD5.
public enum CipherSuite: UInt8, Hashable, Sendable {
    /// HMAC-SHA1, HMAC-SHA1-96, AES-CBC-128: every controller has it.
    case sha1 = 3
    /// HMAC-SHA256, HMAC-SHA256-128, AES-CBC-128.
    case sha256 = 17

    /// The number of the authentication algorithm (table 13-17).
    var authentication: UInt8 { self == .sha1 ? 1 : 3 }
    /// The number of the integrity algorithm (table 13-18).
    var integrity: UInt8 { self == .sha1 ? 1 : 4 }
    /// The number of the confidentiality algorithm (table 13-19): AES-CBC-128.
    var confidentiality: UInt8 { 1 }

    /// What codes are made with.
    var hash: SessionCryptography.Hash { self == .sha1 ? .sha1 : .sha256 }
    /// Bytes of a whole code.
    var codeSize: Int { self == .sha1 ? 20 : 32 }
    /// Bytes of the shortened code that signs packets and ends the log-in.
    var checkSize: Int { self == .sha1 ? 12 : 16 }
}

/// Which suites may be used with a controller.
public enum SuitePolicy: String, Hashable, Sendable, CaseIterable {
    /// 17, and 3 where the controller refuses 17.
    case auto
    /// 17 alone.
    case only17 = "17"
    /// 3 alone.
    case only3 = "3"

    /// The suites in the order in which they are tried.
    public var suites: [CipherSuite] {
        switch self {
        case .auto: [.sha256, .sha1]
        case .only17: [.sha256]
        case .only3: [.sha1]
        }
    }
}
