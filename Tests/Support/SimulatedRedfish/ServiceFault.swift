/// A way in which a Redfish service can be slow, broken, peculiar or dishonest.
public enum ServiceFault: Hashable, Sendable {
    /// What a request is about.
    public enum Request: Hashable, Sendable {
        /// Any.
        case any
        /// The root.
        case root
        /// The list of systems.
        case list
        /// A system.
        case system
        /// A change of the power.
        case reset
    }

    /// The first requests of a kind are answered with a status, and with a time to wait if there is one.
    case answers(Request, Int, after: Int? = nil, times: Int)
    /// The first requests of a kind are carried out, and not answered.
    case silent(Request, times: Int)
    /// The first requests of a kind are carried out, and the connection ends in place of an answer.
    case hangsUp(Request, times: Int)
    /// Every answer ends its connection.
    case closes
    /// Every connection ends after an answer, without a word about it.
    case closesUnsaid
    /// Bodies come in the chunked coding.
    case chunks
    /// Paths without a slash at the end are led to those with one, at this host if there is one.
    case wantsSlashes(host: String? = nil)
    /// Changes of the power are tasks.
    case tasks
    /// "ForceOff" is refused with this status while the machine is off, and "On" while it is on.
    case refusesNoChange(Int)
    /// "ForceOff" is accepted, and nothing happens.
    case stuck
    /// "ForceOff" takes effect that much later.
    case slowOff(Duration)
    /// The first "ForceOff" is followed by power again, that much later.
    case comesBack(Duration)
    /// The system says this of its power, whatever it is; nil leaves it out.
    case saysPower(String?)
    /// Once a change of the power was accepted, the system has this UUID.
    case turnsInto(String)
    /// The service says that it can only do these things, and refuses the others.
    case knows([String])
    /// The service lists only the reset types that change the present state, and refuses the others with this status.
    case listsByState(Int)
    /// The service lists these reset types, and carries out the others too.
    case lists([String])
    /// The list of systems comes in pages of one.
    case pages
    /// A system describes itself in that many bytes more.
    case talks(Int)
    /// The first bodies are cut to that many bytes, and say so honestly.
    case cuts(Int, times: Int)
}
