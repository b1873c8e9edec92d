/// Whether another try may end otherwise.
public enum FailureKind: Hashable, Sendable {
    /// It may: nobody answered, or said that it cannot now.
    case passing
    /// It finds the same until somebody changes the device or its settings.
    case lasting
    /// The device does not accept the user or the password; many lock an account after a few more tries.
    case refused
    /// The device was not asked to the end: a fence needed it.
    case gaveWay
}
