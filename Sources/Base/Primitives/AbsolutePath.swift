/// Operations on absolute paths that ask no file system.
public enum AbsolutePath {
    /// The path without empty components, `.` and `..`.
    public static func normalized(_ path: String) -> String {
        var parts: [Substring] = []
        for part in path.split(separator: "/") where part != "." {
            if part == ".." { _ = parts.popLast() } else { parts.append(part) }
        }
        return "/" + parts.joined(separator: "/")
    }

    /// The directory that holds a path.
    public static func parent(of path: String) -> String { normalized(path + "/..") }

    /// Whether `path` is `directory` or lies below it.
    public static func path(_ path: String, isWithin directory: String) -> Bool {
        directory == "/" || path == directory || path.hasPrefix(directory + "/")
    }

    /// Whether `path` is one of `directories` or lies below one.
    public static func path(_ path: String, isWithinAnyOf directories: some Sequence<String>) -> Bool {
        directories.contains { Self.path(path, isWithin: $0) }
    }
}
