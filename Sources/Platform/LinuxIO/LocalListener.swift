public import CLinux
internal import Primitives

/// Listening Unix sockets for clients of this machine: files with an owner and a mode.
public enum LocalListener {
    /// Who may connect: whoever may write to the file.
    public struct Rights: Hashable, Sendable {
        /// As for `chmod`.
        public var mode: mode_t
        /// The owner's name; nil leaves it to this process.
        public var user: String?
        /// The group's name; nil likewise.
        public var group: String?

        /// States them.
        public init(mode: mode_t, user: String? = nil, group: String? = nil) {
            (self.mode, self.user, self.group) = (mode, user, group)
        }
    }

    /// What a socket's name ends in before it listens and has its rights.
    private static let suffix = ".new"
    /// `O_PATH`, which glibc declares only with `_GNU_SOURCE`.
    private static let pathOnly: Int32 = __O_PATH

    /// Opens a listening socket, non-blocking, and puts it in the place of one that nobody listens on any more.
    ///
    /// - Throws: What the kernel refused; `EADDRINUSE` where somebody listens, `EEXIST` where the file is no socket.
    public static func open(path: String, _ rights: Rights, backlog: Int32 = 4096) throws(SystemError) -> Descriptor {
        // An abstract socket has no file, and so neither rights nor a stale predecessor.
        let isAbstract: Bool = path.hasPrefix("@")
        if !isAbstract, !isFree(path) {
            throw SystemError(call: "bind", subject: path, code: isSocket(path) ? EADDRINUSE : EEXIST)
        }
        let fresh = path + suffix
        guard let local = SocketAddress(listenerPath: isAbstract ? path : fresh) else {
            throw SystemError(call: "bind", subject: path, code: ENAMETOOLONG)
        }
        let number = Int32(
            try SystemError.check("socket") {
                haven_socket(AF_UNIX, Int32(SOCK_STREAM.rawValue | SOCK_NONBLOCK.rawValue), 0)
            }
        )
        let socket = Descriptor(owning: number)
        if isAbstract {
            try SystemError.check("bind", path) { local.withRaw { haven_bind(number, $0, $1) } }
            try SystemError.check("listen", path) { haven_listen(number, backlog) }
            return socket
        }
        // The file begins with the mode of the socket, whatever the umask allows beyond it.
        try SystemError.check("fchmod", path) { fchmod(number, 0o600) == 0 ? 0 : -Int(haven_errno()) }
        unlink(fresh)
        try SystemError.check("bind", path) { local.withRaw { haven_bind(number, $0, $1) } }
        do throws(SystemError) {
            try SystemError.check("listen", path) { haven_listen(number, backlog) }
            try set(rights, of: fresh)
            try SystemError.check("rename", path) { rename(fresh, path) == 0 ? 0 : -Int(haven_errno()) }
        } catch {
            unlink(fresh)
            throw error
        }
        return socket
    }

    /// Gives a socket's file its owner and its mode.
    public static func set(_ rights: Rights, of path: String) throws(SystemError) {
        var (uid, gid) = (uid_t.max, gid_t.max)
        if let user = rights.user {
            var unused: gid_t = 0
            try SystemError.check("user", user) { haven_find_user(user, &uid, &unused) }
        }
        if let group = rights.group {
            try SystemError.check("group", group) { haven_find_group(group, &gid) }
        }
        // The directory may belong to another user, who could replace the socket between two calls that take its path.
        let file: Descriptor = try Descriptor.open(path, pathOnly | O_NOFOLLOW)
        defer { withExtendedLifetime(file) {} }
        var facts: stat = stat()
        guard fstat(file.number, &facts) == 0, facts.st_mode & mode_t(S_IFMT) == mode_t(S_IFSOCK) else {
            throw SystemError(call: "chmod", subject: path, code: ENOTSOCK)
        }
        let pinned: String = "/proc/self/fd/\(file.number)"
        try SystemError.check("chown", path) { chown(pinned, uid, gid) == 0 ? 0 : -Int(haven_errno()) }
        try SystemError.check("chmod", path) { chmod(pinned, rights.mode) == 0 ? 0 : -Int(haven_errno()) }
    }

    /// Removes a socket's file if nobody listens there any more.
    public static func remove(path: String) {
        if !path.hasPrefix("@"), isSocket(path), isFree(path) { unlink(path) }
    }

    private static func isSocket(_ path: String) -> Bool {
        var facts = stat()
        return lstat(path, &facts) == 0 && facts.st_mode & mode_t(S_IFMT) == mode_t(S_IFSOCK)
    }

    /// Whether there is nothing at a path, or a socket that nobody listens on.
    private static func isFree(_ path: String) -> Bool {
        var facts = stat()
        guard lstat(path, &facts) == 0 else { return true }
        guard isSocket(path) else { return false }
        do throws(SystemError) {
            _ = try StreamSocket.connect(to: .local(path))
            return false
        } catch { return error.code == ECONNREFUSED }
    }
}
