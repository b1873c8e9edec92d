/// The switch of a planted bug: a deliberate violation of a safety rule, which the simulation must detect.
///
/// Switches exist only under the condition `HAVEN_PLANTED_BUGS`. Package.swift sets it for debug builds, and for all
/// builds if the environment variable of the same name is set. Without it a switch has no storage and is constantly
/// false, so the optimizer removes the code behind it.
///
/// Declare a switch in the module that tests it: a `package` getter is not inlined into another module.
@propertyWrapper
public struct Planted: Hashable, Sendable {
    #if HAVEN_PLANTED_BUGS
    /// Whether this build can switch bugs on.
    public static let isCompiledIn: Bool = true

    /// Survives dead-code removal and `strip`; packaging/check-programs rejects a program that has this section.
    @used @section(".haven_planted_bugs")
    private static let marker: UInt8 = 1

    /// Whether the bug is on.
    public var wrappedValue: Bool = false
    #else
    /// Whether this build can switch bugs on.
    public static let isCompiledIn: Bool = false

    /// Whether the bug is on.
    @inlinable public var wrappedValue: Bool {
        get { false }
        set { precondition(!newValue, "planted bugs are not compiled in; check Planted.isCompiledIn first") }
    }
    #endif

    /// A switch that is off.
    @inlinable public init() {}
}
