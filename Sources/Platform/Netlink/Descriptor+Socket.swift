internal import CLinux
internal import LinuxIO

extension Descriptor {
    /// Opens a socket; `subject` names it in an error.
    static func socket(_ family: Int32, _ type: Int32, _ proto: Int32, subject: String) throws(SystemError) -> Self {
        Descriptor(owning: Int32(try SystemError.check("socket", subject) { haven_socket(family, type, proto) }))
    }
}
