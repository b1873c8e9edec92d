internal import CLinux
internal import Glibc
internal import Primitives
internal import Processes
internal import StandbyChecks

/// Reads the properties of single files for a `FileSurvey`, within limits for the whole survey.
struct FileDetails {
    private static let timeout: Duration = .seconds(5)
    private static let longestOutput: Int = 64 << 10
    /// In bytes; a file system with less is full.
    private static let leastSpace: UInt64 = 1 << 20

    private var runsLeft: Int = 16
    private var names: [[UInt32?]: String] = [:]

    mutating func access(_ status: stat) -> StartObservation.File.Access {
        let owner: String = names[[status.st_uid, nil]] ?? UserIdentity.name(of: status.st_uid) ?? "\(status.st_uid)"
        let group: String = names[[nil, status.st_gid]] ?? Self.name(ofGroup: status.st_gid) ?? "\(status.st_gid)"
        (names[[status.st_uid, nil]], names[[nil, status.st_gid]]) = (owner, group)
        return .init(owner: owner, group: group, mode: UInt16(status.st_mode & 0o777))
    }

    static func isUnwritable(_ directory: String) -> Bool {
        var facts: statvfs = statvfs()
        guard statvfs(directory, &facts) == 0, facts.f_blocks > 0 else { return false }
        return facts.f_flag & UInt(ST_RDONLY) != 0 || UInt64(facts.f_bavail) * UInt64(facts.f_frsize) < leastSpace
    }

    /// The shared libraries of a program that the loader does not find.
    mutating func missingLibraries(of program: String) -> Set<String> {
        let lines: [Substring] = run("ldd", [program])?.output.text.split(separator: "\n") ?? []
        let missing: [Substring] = lines.filter { $0.hasSuffix("=> not found") }
        return Set(missing.compactMap { $0.split(whereSeparator: \.isWhitespace).first.map(String.init) })
    }

    /// Whether the first certificate in a PEM file has expired; nil if that is not known.
    mutating func isExpired(_ path: String) -> Bool? {
        switch run("openssl", ["x509", "-noout", "-checkend", "0", "-in", path])?.output.text {
        case "Certificate will expire\n"?: true
        case "Certificate will not expire\n"?: false
        default: nil
        }
    }

    private mutating func run(_ name: String, _ arguments: [String]) -> RunResult? {
        guard runsLeft > 0, let program: String = Invocation.find(name) else { return nil }
        runsLeft -= 1
        var invocation: Invocation = Invocation(program, arguments)
        (invocation.output, invocation.leftovers) = (.capture(limit: Self.longestOutput), .kill)
        (invocation.environment, invocation.directory) = (["PATH": Invocation.searchPath, "LC_ALL": "C"], "/")
        return try? ChildProcess.run(invocation, timeout: Self.timeout)
    }

    static func name(ofGroup id: gid_t) -> String? {
        var entry: group = group()
        var found: UnsafeMutablePointer<group>?
        return withUnsafeTemporaryAllocation(of: CChar.self, capacity: 16_384) { buffer in
            guard let start = buffer.baseAddress, getgrgid_r(id, &entry, start, buffer.count, &found) == 0, found != nil
            else { return nil }
            return String(cString: entry.gr_name)
        }
    }
}
