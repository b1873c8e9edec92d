internal import FenceProtocol
internal import Primitives
internal import RMCPPlus
internal import Redfish

/// The parameters of an agent of ours, by the names of its interface; empty ones count as absent.
struct NativeValues {
    private let values: [String: String]

    init(_ values: [String: String]) { self.values = values }

    subscript(name: String) -> String? { values[name].flatMap { $0.isEmpty ? nil : $0 } }

    func isTrue(_ name: String) -> Bool { ["1", "yes", "on", "true"].contains(values[name]?.lowercased() ?? "") }

    /// Whether a controller's GUID says nothing: some draw a new one at each start.
    var acceptsAnyController: Bool { self["guid"]?.lowercased() == "any" }

    /// Whether a host name has to be looked up, or a password fetched.
    var needProgram: Bool {
        let isNamed = (try? place()).map { IPAddress($0.host) == nil } ?? false
        return isNamed || self["password"] == nil && (self["password_file"] ?? self["password_script"]) != nil
    }

    func seconds(_ name: String) throws(FenceFailure) -> Duration {
        guard let count = Int64(self[name] ?? ""), (0...86_400).contains(count) else {
            throw FenceFailure("\(name) must be a number of seconds, not \"\(values[name] ?? "")\"")
        }
        return .seconds(count)
    }

    /// The host, and the port, which may also stand behind it as `fence_redfish` takes it.
    func place() throws(FenceFailure) -> (host: String, port: UInt16) {
        guard var host = self["ip"] else { throw FenceFailure("ip is missing: set it to the address of the BMC") }
        var port = self["ipport"] ?? ""
        if host.count(where: { $0 == ":" }) == 1, let colon = host.firstIndex(of: ":") {
            port = String(host[host.index(after: colon)...])
            host = String(host[..<colon])
        }
        guard let number = UInt16(port), number > 0 else {
            throw FenceFailure("ipport must be a number from 1 to 65535, not \"\(port)\"")
        }
        return (host, number)
    }
}

/// `fence_haven_ipmi`.
extension NativeValues {
    /// What `privlvl` may be.
    static let privileges: [String: RMCPPlus.Login.Privilege] = [
        "user": .user, "operator": .operator, "administrator": .administrator,
    ]

    func controllerLogin() throws(FenceFailure) -> RMCPPlus.Login {
        if !isTrue("lanplus") { throw FenceFailure("lanplus=0 selects IPMI 1.5, which is insecure: remove it") }
        guard self["method"] == "onoff" else {
            throw FenceFailure("only method=onoff is supported: a power cycle never confirms that the node is off")
        }
        guard let suites = SuitePolicy(rawValue: self["cipher"] ?? "") else {
            throw FenceFailure(
                "cipher must be 17, 3 or auto, not \"\(self["cipher"] ?? "")\": other cipher suites are insecure"
            )
        }
        guard let privilege = Self.privileges[self["privlvl"] ?? ""] else {
            let words = Self.privileges.keys.sorted().joined(separator: ", ")
            throw FenceFailure("privlvl must be one of \(words), not \"\(self["privlvl"] ?? "")\"")
        }
        let guid = acceptsAnyController ? nil : self["guid"].map { Random128($0.filter { $0 != "-" }) }
        if case .some(nil) = guid { throw FenceFailure("guid must be 32 hexadecimal digits, or any") }
        do throws(RMCPPlus.Login.Problem) {
            return try RMCPPlus.Login(
                username: self["username"] ?? "",
                password: Secret(self["password"] ?? ""),
                controllerKey: self["hexadecimal_kg"].map { Secret($0) },
                privilege: privilege,
                suites: suites,
                guid: guid ?? nil
            )
        } catch { throw FenceFailure(error.description) }
    }
}

/// `fence_haven_redfish`.
extension NativeValues {
    func serviceLogin(host: String, port: UInt16) throws(FenceFailure) -> Redfish.Login {
        let uuid = self["uuid"].map(SystemUUID.init)
        if case .some(nil) = uuid { throw FenceFailure("uuid must be 32 hexadecimal digits, with or without dashes") }
        let system = try path("systems_uri").map(SystemChoice.at)
        let root = try path("redfish_uri") ?? .serviceRoot
        let name = IPAddress(host)?.family == .v6 ? "[\(host)]" : host
        do throws(Redfish.Login.Problem) {
            return try Redfish.Login(
                host: port == NativeAgent.redfish.standardPort ? name : "\(name):\(port)",
                username: self["username"] ?? "",
                password: Secret(self["password"] ?? ""),
                root: root,
                system: system ?? self["plug"].map(SystemChoice.preferring) ?? .only,
                uuid: uuid ?? nil
            )
        } catch { throw FenceFailure(error.description) }
    }

    private func path(_ name: String) throws(FenceFailure) -> ResourcePath? {
        guard let text = self[name] else { return nil }
        guard let path = ResourcePath(text) else { throw FenceFailure("\(name) must be a path such as /redfish/v1/…") }
        return path
    }

    func trust() throws(FenceFailure) -> ServiceTrust {
        let isInsecure = isTrue("ssl_insecure")
        let file = self["ssl_ca_file"]
        guard let text = self["ssl_fingerprint"] else {
            if isInsecure, file != nil { throw FenceFailure("ssl_insecure and ssl_ca_file are mutually exclusive") }
            return isInsecure ? .anybody : .authority(file: file)
        }
        guard !isInsecure, file == nil else {
            throw FenceFailure("ssl_fingerprint cannot be combined with ssl_insecure or ssl_ca_file")
        }
        guard let digest = ServiceTrust.digest(text) else {
            throw FenceFailure("ssl_fingerprint must be the SHA-256 digest of a certificate: 64 hexadecimal digits")
        }
        return .certificate(digest)
    }
}
