import FoundationEssentials

/// The programs that were built together with the tests.
public enum BuiltPrograms {
    /// The running test program.
    public static let tests: String =
        (try? FileManager.default.destinationOfSymbolicLink(atPath: "/proc/self/exe")) ?? ""

    /// The build directory.
    public static let directory: String = "/" + tests.split(separator: "/").dropLast().joined(separator: "/")

    /// The path of a program, whether it was built or not.
    public static func path(_ name: String) -> String { "\(directory)/\(name)" }

    /// The path of a program; nil if this build does not include it.
    public static func find(_ name: String) -> String? {
        FileManager.default.isExecutableFile(atPath: path(name)) ? path(name) : nil
    }
}
