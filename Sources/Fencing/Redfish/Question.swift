internal import Bytes
internal import Primitives

/// A request to a service.
struct Question: Hashable, Sendable, CustomStringConvertible {
    var path: ResourcePath
    /// What the system's power shall do; nil to read a resource.
    let reset: ResetType?

    /// For the operator.
    var description: String { reset.map { "\"\($0.rawValue)\"" } ?? "reading \(path)" }

    /// The bytes to send.
    ///
    /// They hold the password, as every request of Basic authentication does (RFC 7617).
    func bytes(for login: Login) -> [UInt8] {
        let credentials = Base64.encode(Array("\(login.username):\(login.password.exposed)".utf8))
        var lines = [
            "\(reset == nil ? "GET" : "POST") \(path) HTTP/1.1", "Host: \(login.host)",
            "Authorization: Basic \(credentials)", "Accept: application/json", "OData-Version: 4.0",
        ]
        let body = reset.map { "{\"ResetType\":\"\($0.rawValue)\"}" } ?? ""
        if reset != nil { lines += ["Content-Type: application/json", "Content-Length: \(body.utf8.count)"] }
        return Array((lines + ["", body]).joined(separator: "\r\n").utf8)
    }
}

/// What a system's power can be told (DSP0268, Resource.ResetType), as far as a fence does.
///
/// `ForceRestart` and `PowerCycle` have no moment at which the machine is known to be off, and the graceful ones ask a
/// system that may hang.
enum ResetType: String, Hashable, Sendable {
    case forceOff = "ForceOff"
    case on = "On"
    case interrupt = "Nmi"
}
