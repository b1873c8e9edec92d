/// A way in which a management controller can be slow, broken or hostile.
public enum Fault: Hashable, Sendable {
    /// What a fault is about.
    public enum Traffic: Hashable, Sendable {
        /// Get Channel Authentication Capabilities.
        case capabilities
        /// Open Session.
        case open
        /// RAKP 1 and its answer.
        case rakp1
        /// RAKP 3 and its answer.
        case rakp3
        /// A command in a session, by its number.
        case command(UInt8)
    }

    /// The first requests of a kind get lost.
    case drops(Traffic, Int)
    /// The first requests of a kind are carried out, and their answers get lost.
    case losesAnswers(Traffic, Int)
    /// Every answer comes twice.
    case doubles
    /// In a session, the answer before comes again in front of each.
    case reorders
    /// RAKP 2 does not prove the password.
    case forgesRAKP2
    /// RAKP 4 does not prove the keys.
    case forgesRAKP4
    /// The log-in is answered with algorithms 0, 0 and 0.
    case downgrades
    /// Answers carry the number of another session.
    case wrongSession
    /// Answers of the log-in carry another tag.
    case wrongTag
    /// Refusals of the log-in have nothing but their status; tag and session are zero, as in OpenBMC's RAKP messages.
    case blankRefusals
    /// Every answer of the log-in has tag 0.
    case zeroTag
    /// Answers in a session are signed wrongly.
    case wrongSignature
    /// They are signed, and their padding is not that of the standard.
    case wrongPadding
    /// Their IPMI message has a wrong checksum.
    case wrongChecksum
    /// They are neither encrypted nor signed.
    case plainAnswers
    /// They are encrypted and not signed.
    case unsignedAnswers
    /// All of them have the same sequence number.
    case sameSequence
    /// The first commands of a session are answered by "busy".
    case busy(Int)
    /// A command is always answered by this completion code.
    case completes(UInt8, with: UInt8)
    /// Open Session is refused with this status; a short answer ends after it.
    case refusesOpen(UInt8, short: Bool)
    /// The first Open Sessions are refused for lack of room.
    case full(Int)
    /// Once, the session is forgotten after so many commands.
    case forgets(after: Int)
    /// Once, after so many commands of a session, it starts anew: it is silent for that long and knows no session any more.
    case restarts(after: Int, for: Duration)
    /// It hears and says nothing.
    case silent
    /// "Off" is accepted, and nothing happens.
    case stuck
    /// "Off" takes effect that much later.
    case slowOff(Duration)
    /// The first "off" is followed by power again, that much later.
    case comesBack(Duration)
    /// It says that it does not know IPMI 2.0.
    case onlyIPMI15
    /// Answers come from another port, as a third host would send them; for `SimulatedBMCServer`.
    case speaksFromElsewhere
    /// RAKP 1 has to be of 44 bytes.
    case wantsLongNames
}
