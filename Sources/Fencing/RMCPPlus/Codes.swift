import Primitives

/// How a command ended, by the controller's word (IPMI 2.0, table 5-2).
public struct CompletionCode: RawRepresentable, Hashable, Sendable, CustomStringConvertible {
    /// The byte.
    public let rawValue: UInt8
    /// Wraps a byte.
    public init(rawValue: UInt8) { self.rawValue = rawValue }

    static let done = CompletionCode(rawValue: 0x00)
    static let duplicate = CompletionCode(rawValue: 0xCF)
    static let noPrivilege = CompletionCode(rawValue: 0xD4)
    static let wrongState = CompletionCode(rawValue: 0xD5)
    static let unspecified = CompletionCode(rawValue: 0xFF)

    /// Whether the same command may succeed a little later, and was not carried out now: busy, timed out inside, no
    /// response possible, starting.
    var isPassing: Bool { [0xC0, 0xC3, 0xCE, 0xD2].contains(rawValue) }

    /// The text form.
    public var description: String { Self.name(Self.names, rawValue) }

    private static let names: [UInt8: String] = [
        0x00: "done", 0x80: "the privilege level is not available to the user",
        0x81: "the privilege level exceeds the limit of the user or channel", 0xC0: "busy", 0xC1: "invalid command",
        0xC3: "timeout in the BMC", 0xC4: "out of space", 0xC7: "wrong length",
        0xC9: "parameter out of range", 0xCC: "invalid field", 0xCE: "no response could be provided",
        0xCF: "duplicate request", 0xD1: "the BMC's firmware is being updated",
        0xD2: "the BMC is initializing", 0xD4: "insufficient privilege level",
        0xD5: "not possible in the present state", 0xD6: "disabled", 0xFF: "unspecified error",
    ]

    static func name(_ names: [UInt8: String], _ code: UInt8) -> String {
        let number = code.zeroPadded(to: 2, radix: 16, uppercase: true) + "h"
        return names[code].map { "\($0) (\(number))" } ?? "code \(number)"
    }
}

/// What a controller says of a step of the log-in (IPMI 2.0, table 13-15).
public struct LoginStatus: RawRepresentable, Hashable, Sendable, CustomStringConvertible {
    /// The byte.
    public let rawValue: UInt8
    /// Wraps a byte.
    public init(rawValue: UInt8) { self.rawValue = rawValue }

    static let done = LoginStatus(rawValue: 0x00)
    static let inactiveSession = LoginStatus(rawValue: 0x08)
    static let wrongGUID = LoginStatus(rawValue: 0x0E)
    static let wrongCheck = LoginStatus(rawValue: 0x0F)

    /// Too many sessions, or one that the controller has forgotten: a new log-in may succeed.
    var isPassing: Bool { [0x01, 0x02, 0x08].contains(rawValue) }
    /// It does not know the user, or the password is another one.
    var refusesUser: Bool { [0x0D, 0x0F].contains(rawValue) }
    /// The user may not do what is asked for, or has a name that the controller cannot take.
    var refusesRole: Bool { [0x09, 0x0A, 0x0C].contains(rawValue) }
    /// It does not have the cipher suite.
    var refusesSuite: Bool { [0x04, 0x05, 0x10, 0x11].contains(rawValue) }

    /// The text form.
    public var description: String { CompletionCode.name(Self.names, rawValue) }

    private static let names: [UInt8: String] = [
        0x00: "done", 0x01: "insufficient resources for another session", 0x02: "invalid session",
        0x03: "invalid payload type",
        0x04: "invalid authentication algorithm", 0x05: "invalid integrity algorithm",
        0x06: "no matching authentication payload", 0x07: "no matching integrity payload", 0x08: "inactive session",
        0x09: "invalid role", 0x0A: "unauthorized role or privilege level",
        0x0B: "insufficient resources for a session at this privilege level",
        0x0C: "invalid user name length", 0x0D: "no such user", 0x0E: "wrong GUID",
        0x0F: "wrong integrity check value", 0x10: "invalid confidentiality algorithm", 0x11: "no such cipher suite",
        0x12: "illegal parameter",
    ]
}
