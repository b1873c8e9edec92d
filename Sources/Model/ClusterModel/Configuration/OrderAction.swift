/// What an order is about at one of its ends, in Pacemaker's words.
public enum OrderAction: String, Hashable, Codable, Sendable, CaseIterable {
    /// The resource is started.
    case start
    /// A copy of it is promoted.
    case promote
    /// A copy of it is demoted.
    case demote
    /// It is stopped.
    case stop

    /// The action that begins or ends a role, or running at all.
    init(_ role: ConstraintRole?, ends: Bool) {
        self = role == nil ? (ends ? .stop : .start) : (ends ? .demote : .promote)
    }

    /// The role that it begins or ends; nil for running at all.
    public var role: ConstraintRole? { self == .promote || self == .demote ? .promoted : nil }

    /// Whether it ends something.
    public var ends: Bool { self == .stop || self == .demote }

    /// What undoes it.
    public var reverse: OrderAction { OrderAction(role, ends: !ends) }
}
