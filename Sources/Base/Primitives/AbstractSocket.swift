/// Unix sockets in the abstract namespace: the path `@NAME` is the address `abns@NAME`.
public enum AbstractSocket {
    /// Whether a path is `@NAME`.
    public static func matches(_ path: String) -> Bool { path.hasPrefix("@") }

    /// The address of a path; nil for the path of a file.
    public static func address(of path: String) -> String? { matches(path) ? "abns\(path)" : nil }

    /// The path of an address; nil for other kinds of address.
    public static func path(of address: String) -> String? {
        address.hasPrefix("abns@") ? String(address.trimmingPrefix("abns")) : nil
    }
}
