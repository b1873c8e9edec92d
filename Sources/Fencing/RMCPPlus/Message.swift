/// What a controller is asked for: an IPMI request without its frame (IPMI 2.0, chapter 5).
struct Command: Hashable, Sendable {
    let networkFunction: UInt8
    let code: UInt8
    let data: [UInt8]

    /// Get Channel Authentication Capabilities (22.13) of this channel, with the bit that asks for those of IPMI 2.0.
    static func capabilities(_ privilege: Login.Privilege) -> Command {
        Command(networkFunction: 6, code: 0x38, data: [0x8E, privilege.rawValue])
    }

    /// Set Session Privilege Level (22.18): a session begins with the rights of a user.
    static func setPrivilege(_ privilege: Login.Privilege) -> Command {
        Command(networkFunction: 6, code: 0x3B, data: [privilege.rawValue])
    }

    /// Close Session (22.19) by the controller's number for it.
    static func close(_ session: UInt32) -> Command {
        Command(networkFunction: 6, code: 0x3C, data: session.littleBytes)
    }

    /// Get System GUID (22.14).
    static let systemGUID: Command = Command(networkFunction: 6, code: 0x37, data: [])

    /// Get Chassis Status (28.2).
    static let chassisStatus = Command(networkFunction: 0, code: 0x01, data: [])

    /// Chassis Control (28.3).
    static func chassis(_ control: ChassisControl) -> Command {
        Command(networkFunction: 0, code: 0x02, data: [control.rawValue])
    }

    /// Whether doing it twice is as good as once, so that it may be sent again when no answer came.
    var isIdempotent: Bool { self != .chassis(.diagnosticInterrupt) }

    private static let controller: UInt8 = 0x20
    private static let console: UInt8 = 0x81

    /// The framed request; the number is of six bits.
    func message(number: UInt8) -> [UInt8] {
        let head = [Self.controller, networkFunction << 2]
        let body = [Self.console, number << 2, code] + data
        return head + [Self.checksum(head[...])] + body + [Self.checksum(body[...])]
    }

    /// Reads the answer to this very request.
    ///
    /// As in ipmitool, the checksums are ignored: some BMCs get them wrong, and a session's messages are signed.
    func answer(in message: [UInt8], number: UInt8) throws(Rejection) -> Answer {
        guard message.count >= Self.shortestAnswer else { throw .malformed }
        let head = [Self.console, (networkFunction | 1) << 2]
        guard Array(message[..<2]) == head, Array(message[3..<6]) == [Self.controller, number << 2, code] else {
            throw .foreign
        }
        return Answer(completion: CompletionCode(rawValue: message[6]), data: Array(message[7..<(message.count - 1)]))
    }

    private static let shortestAnswer = 8

    /// The number that makes the sum of the bytes 0 (5.3).
    private static func checksum(_ bytes: ArraySlice<UInt8>) -> UInt8 { bytes.reduce(0) { $0 &- $1 } }
}

/// What a machine's power is told to do.
///
/// `cycle` and `reset` are no values of this type: they have no moment at which the machine is known to be off.
enum ChassisControl: UInt8, Hashable, Sendable {
    case off = 0
    case on = 1
    case diagnosticInterrupt = 4
}

/// A controller's answer to a command.
struct Answer: Hashable, Sendable {
    let completion: CompletionCode
    let data: [UInt8]
}
