import Glibc

/// The kernel's name for this host.
enum HostName {
    static var current: [UInt8] {
        var names: utsname = utsname()
        uname(&names)
        return withUnsafeBytes(of: &names.nodename) { Array($0.prefix { $0 != 0 }) }
    }

    static var text: String { String(decoding: current, as: UTF8.self) }
}
