/// What a machine's management controller is wanted for.
public enum PowerTask: Hashable, Sendable {
    /// Logs in with the right that switching needs, and reads the power.
    case check
    /// The same, and looks whether the user may switch the power where that takes questions of its own.
    case monitor
    /// Logs in and reads the UUID of the host.
    case identify
    /// Powers off and proves it.
    case off
    /// Powers on and waits until it is.
    case on
    /// Powers off, proves it, and powers on again: never the controller's own cycle or reset, which have no moment at
    /// which the machine is known to be off.
    case reboot
    /// Interrupts the machine (NMI), which makes a system that is set up for it write a crash dump.
    case diagnosticInterrupt
}
