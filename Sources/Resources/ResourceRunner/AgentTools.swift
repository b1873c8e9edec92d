internal import CLinux
internal import LinuxIO

/// Names under which OCF agents find our program where they look for Pacemaker's.
public struct AgentTools: Sendable {
    /// The program; it acts by the name under which it is called.
    public var program: String
    /// Where the names are; must not survive a reboot, for the program may be elsewhere then.
    public var directory: String
    /// The names.
    public var names: [String]

    /// States all three.
    public init(program: String, directory: String, names: [String]) {
        self.program = program
        self.directory = directory
        self.names = names
    }

    /// Programs of the system that some agents look for beside those of Pacemaker, in `$HA_SBIN_DIR`.
    private static let neighbours = ["sm-notify", "clvmd", "cmirrord", "lvmconf"]

    /// Makes the directory and the names in it.
    func install() throws(SystemError) {
        try Directories.make(directory, mode: 0o755)
        for name in names { try link(name, to: program) }
        for name in Self.neighbours { try link(name, to: "/usr/sbin/\(name)") }
    }

    private func link(_ name: String, to target: String) throws(SystemError) {
        // An agent of an earlier start may be looking for it.
        let (path, new) = ("\(directory)/\(name)", "\(directory)/.\(name).new")
        unlink(new)
        try SystemError.check("symlink", new) { symlink(target, new) == 0 ? 0 : -Int(haven_errno()) }
        try SystemError.check("rename", path) { rename(new, path) == 0 ? 0 : -Int(haven_errno()) }
    }
}
