/// A part of the operating system, and its oldest version that Haven works with.
///
/// docs/guide/install.md gives the reasons; `packaging/check-system` has the same numbers for the installer.
public struct Prerequisite: Sendable {
    /// The name that operators know it by.
    public let name: String
    /// The numbers of the oldest version, most significant first.
    public let oldest: [Int]

    /// The kernel: `close_range` is the newest system call without a fallback.
    public static let linux: Prerequisite = Prerequisite(name: "Linux kernel", oldest: [5, 9])

    /// The oldest version, such as `5.9`.
    public var oldestText: String { oldest.map(String.init).joined(separator: ".") }

    /// Why a version is too old, or nil if it is not.
    ///
    /// Only the leading numbers count: `5.14.0-427.el9.x86_64` is 5.14.0. A version without any is accepted, because
    /// a vendor's naming scheme must not keep a node out of its cluster.
    public func problem(with version: String) -> String? {
        var numbers: [Int] = version.prefix { $0 == "." || ("0"..."9").contains($0) }.split(separator: ".")
            .map { Int($0) ?? .max }
        guard !numbers.isEmpty else { return nil }
        while numbers.count < oldest.count { numbers.append(0) }
        guard numbers.lexicographicallyPrecedes(oldest) else { return nil }
        return "\(name) \(version) is too old: Haven needs \(oldestText) or newer; upgrade it on this node"
    }
}
