internal import Primitives

/// The mounts of a mount namespace, from its `mountinfo` file in /proc.
package struct MountTable {
    /// One mount.
    package struct Entry: Equatable {
        package let path: String
        /// `MAJOR:MINOR`.
        package let device: Substring
        package let options: [Substring]
        /// Whether mounts and unmounts below it reach other namespaces.
        package let isShared: Bool
        package let type: Substring
        package let source: String
        /// The options of the file system itself, which name the controllers of a cgroup v1 hierarchy.
        package let superOptions: [Substring]
    }

    private static let mostBytes: Int = 16 << 20

    /// In the kernel's order; of several mounts at one path, only the last.
    package private(set) var entries: [Entry] = []

    package init(mountInfo: String) {
        for line in mountInfo.split(separator: "\n") {
            let fields: [Substring] = line.split(separator: " ", omittingEmptySubsequences: false)
            guard let dash: Int = fields.firstIndex(of: "-"), dash > 5, dash + 2 < fields.count else { continue }
            let path: String = Self.unescaped(fields[4])
            entries.removeAll { $0.path == path }
            let entry: Entry = Entry(
                path: path,
                device: fields[2],
                options: fields[5].split(separator: ","),
                isShared: fields[6..<dash].contains { $0.hasPrefix("shared:") },
                type: fields[dash + 1],
                source: "\(fields[dash + 2])",
                superOptions: fields.dropFirst(dash + 3).first?.split(separator: ",") ?? []
            )
            entries.append(entry)
        }
    }

    /// Reads the table of a process ID, or of `self`.
    package init(process: String) {
        let bytes: [UInt8] = readFile("/proc/\(process)/mountinfo", limit: Self.mostBytes) ?? []
        self.init(mountInfo: String(decoding: bytes, as: UTF8.self))
    }

    /// Those of `paths` that lie below `directory`, but not below another of them that does.
    package static func outermost(_ paths: [String], below directory: String) -> [String] {
        let inner: Set<String> = Set(paths.filter { $0 != directory && AbsolutePath.path($0, isWithin: directory) })
        return inner.filter { one in !inner.contains { $0 != one && AbsolutePath.path(one, isWithin: $0) } }.sorted()
    }

    /// The kernel writes space, tab, newline and backslash as a backslash and three octal digits.
    private static func unescaped(_ field: Substring) -> String {
        let parts: [Substring] = field.split(separator: "\\", omittingEmptySubsequences: false)
        return parts.dropFirst().reduce(String(parts[0])) { text, part in
            text + (UInt8(part.prefix(3), radix: 8).map { String(UnicodeScalar($0)) } ?? "") + part.dropFirst(3)
        }
    }
}
