/// The conventions for paths of certificates, keys, CAs and revocation lists.
public enum TLSPath {
    /// Stands for the name of the node that reads the file.
    public static let nodePlaceholder: String = "{node}"
    /// What HAProxy appends to a path that does not exist.
    public static let bundleSuffixes: [String] = [".ecdsa", ".rsa"]

    /// Whether the path differs between nodes.
    public static func isPerNode(_ path: String) -> Bool {
        path.utf8.contains(UInt8(ascii: "{")) && path.contains(nodePlaceholder)
    }

    /// The path on one node.
    public static func expand(_ path: String, node: String) -> String {
        isPerNode(path) ? path.replacing(nodePlaceholder, with: node) : path
    }

    /// An absolute path without repeated or trailing slashes and `.` components; other text is unchanged.
    public static func canonical(_ path: String) -> String {
        path.hasPrefix("/") ? "/" + path.split(separator: "/").filter { $0 != "." }.joined(separator: "/") : path
    }

    /// The name of a file that lies directly in a directory; both paths must be canonical.
    public static func name(of file: String, in directory: String) -> String? {
        guard let slash: String.Index = file.lastIndex(of: "/"), file[..<slash] == directory else { return nil }
        return String(file[slash...].dropFirst())
    }

    /// Whether a path of `crt` names a file, its bundle or its directory.
    public static func covers(_ path: String, file: String) -> Bool {
        let path: String = canonical(path)
        return path == file || bundleSuffixes.contains { path + $0 == file } || name(of: file, in: path) != nil
    }

    /// Where the key of a certificate may be, in the order of preference.
    public static func keyPaths(for path: String) -> [String] {
        let name: Substring = path.split(separator: "/").last ?? ""
        var paths: [String] = [path + ".key"]
        if [".pem", ".crt", ".cer"].contains(where: name.hasSuffix) { paths.append(path.dropLast(4) + ".key") }
        // certbot's archive numbers both files alike: fullchain3.pem and privkey3.pem.
        for prefix in ["fullchain", "cert"] where name.hasPrefix(prefix) {
            paths.append(path.dropLast(name.count) + "privkey" + name.dropFirst(prefix.count))
        }
        return paths
    }
}

extension Listener {
    /// The values of `crt` of its binds and servers.
    public var certificatePaths: Set<String> {
        Set(allBindTLS.flatMap(\.certificates) + allServerTLS.compactMap(\.certificate))
    }

    var hasPerNodeTLSPath: Bool {
        (!allBindTLS.isEmpty || !allServerTLS.isEmpty) && tlsPaths.contains(where: TLSPath.isPerNode)
    }

    private var allBindTLS: [ListenerTLS] { [tls].compactMap(\.self) + (bindSettings ?? []).compactMap(\.tls) }
    private var allServerTLS: [ServerTLS] { servers.compactMap { $0.tls ?? $0.check?.tls?.settings } }
}
