public import Primitives

/// A Redfish service with machines behind it, and faults to choose.
///
/// It is written from the other end's view and shares no code with the client, so that a mistake does not cancel itself
/// out. It has no socket and no clock; `SimulatedRedfishServer` gives it both.
public struct SimulatedRedfish: Sendable {
    /// A machine.
    public struct Machine: Sendable {
        /// The last part of its path.
        public var name: String
        /// As it is written in its description; nil for none.
        public var uuid: String?
        private var changes: [(at: Instant, isOn: Bool)] = [(.zero, true)]

        /// A machine that is on.
        public init(_ name: String, uuid: String? = "00112233-4455-6677-8899-aabbccddeeff") {
            self.name = name
            self.uuid = uuid
        }

        /// Whether it is on at that moment.
        public func isOn(now: Instant) -> Bool { changes.last { $0.at <= now }?.isOn ?? true }

        /// Changes its power now or later.
        public mutating func setPower(_ isOn: Bool, at moment: Instant) {
            changes.removeAll { $0.at >= moment }
            changes.append((moment, isOn))
        }
    }

    /// What follows a request.
    public struct Answer: Sendable {
        /// Nil for silence.
        public var bytes: [UInt8]?
        /// Whether the connection ends.
        public var isLast = false
    }

    /// `user:password` in Base64.
    public var credentials = "ZmVuY2U6czNjcmV0"
    /// What is behind it.
    public var machines = [Machine("1")]
    /// The roles of its accounts by user name, and the rights of roles that are not the standard's; empty where it shows no
    /// accounts.
    public var accounts: [(user: String, role: String, rights: [String]?)] = []
    /// What is wrong with it.
    public var faults: Set<ServiceFault>
    /// The method and the path of every request, and what it tells the power.
    public private(set) var heard: [String] = []
    /// What every machine was told, in order, if it was carried out.
    public private(set) var carriedOut: [String] = []
    private var used: [ServiceFault: Int] = [:]

    /// A service with one machine that is on; its user is `fence`, and the password `s3cret`.
    public init(faults: Set<ServiceFault> = []) { self.faults = faults }

    private mutating func happens(_ fault: ServiceFault, _ times: Int) -> Bool {
        guard used[fault, default: 0] < times else { return false }
        used[fault, default: 0] += 1
        return true
    }

    /// Takes a whole request; nil while there is more of it to come.
    public mutating func receive(_ bytes: [UInt8], now: Instant) -> Answer? {
        let text = String(decoding: bytes, as: UTF8.self)
        guard let headEnd = text.firstRange(of: "\r\n\r\n") else { return nil }
        let body = String(text[headEnd.upperBound...])
        let lines = text[..<headEnd.lowerBound].split(separator: "\r\n").map(String.init)
        let length = lines.first { $0.hasPrefix("Content-Length: ") }.flatMap { Int($0.dropFirst(16)) } ?? 0
        guard body.utf8.count >= length else { return nil }
        let words = lines[0].split(separator: " ").map(String.init)
        heard.append("\(words[0]) \(words[1])\(body.isEmpty ? "" : " ")\(body)")
        guard lines.contains("Authorization: Basic \(credentials)") else { return answer(401, "{}") }
        return respond(words[0], words[1], body, now: now)
    }

    private mutating func respond(_ method: String, _ path: String, _ body: String, now: Instant) -> Answer {
        if let text = describeAccounts(path) { return answer(text.isEmpty ? 403 : 200, text) }
        let kind = kind(of: path)
        for case .answers(let request, let status, let delay, let times) in faults
        where request == .any || request == kind {
            guard happens(.answers(request, status, after: delay, times: times), times) else { continue }
            return answer(status, "{}", delay.map { ["Retry-After: \($0)"] } ?? [])
        }
        for case .wantsSlashes(let host) in faults where !path.hasSuffix("/") {
            return answer(method == "GET" ? 301 : 308, "", ["Location: \(host ?? "")\(path)/"])
        }
        var result = method == "GET" ? describe(kind, path, now: now) : reset(path, body, now: now)
        for case .silent(let request, let times) in faults where request == .any || request == kind {
            if happens(.silent(request, times: times), times) { result.bytes = nil }
        }
        for case .hangsUp(let request, let times) in faults where request == .any || request == kind {
            if happens(.hangsUp(request, times: times), times) { result = Answer(isLast: true) }
        }
        return result
    }

    /// Nil for what is no account; an account is shown to its user alone.
    private func describeAccounts(_ path: String) -> String? {
        let parts = path.split(separator: "/").dropFirst(2).map(String.init)
        guard parts.first == "AccountService", !accounts.isEmpty else { return nil }
        func link(_ path: String) -> String { "{\"@odata.id\":\"/redfish/v1/AccountService\(path)\"}" }
        if parts.count == 1 { return "{\"Accounts\":\(link("/Accounts"))}" }
        if parts.count == 2 {
            return "{\"Members\":[\(accounts.indices.map { link("/Accounts/\($0)") }.joined(separator: ","))]}"
        }
        guard let index = Int(parts[2]), accounts.indices.contains(index), accounts[index].user == "fence" else {
            return ""
        }
        let (user, role, rights) = accounts[index]
        if parts[1] == "Roles" {
            let words = (rights ?? []).map { "\"\($0)\"" }.joined(separator: ",")
            return "{\"AssignedPrivileges\":[\(words)]}"
        }
        return "{\"UserName\":\"\(user)\",\"RoleId\":\"\(role)\",\"Links\":{\"Role\":\(link("/Roles/\(index)"))}}"
    }

    private func kind(of path: String) -> ServiceFault.Request {
        let parts = path.split(separator: "/")
        if parts.last == "ComputerSystem.Reset" { return .reset }
        return parts.count > 3 ? .system : parts.count > 2 ? .list : .root
    }

    private func machine(at path: String) -> Int? {
        let parts = path.split(separator: "/").map(String.init)
        return parts.count > 3 ? machines.firstIndex { $0.name == parts[3] } : nil
    }

    private mutating func describe(_ kind: ServiceFault.Request, _ path: String, now: Instant) -> Answer {
        switch kind {
        case .root, .any, .reset:
            let accounts = accounts.isEmpty ? "" : #","AccountService":{"@odata.id":"/redfish/v1/AccountService"}"#
            let systems = #""Systems":{"@odata.id":"/redfish/v1/Systems"}"#
            return answer(200, "{\"Id\":\"RootService\",\(systems),\"Managers\":{}\(accounts)}")
        case .list:
            let start = Int(path.split(separator: "=").last ?? "") ?? 0
            let shown = faults.contains(.pages) ? machines[start...].prefix(1) : machines[...]
            let members = shown.map { "{\"@odata.id\":\"/redfish/v1/Systems/\($0.name)\"}" }.joined(separator: ",")
            let next = "\"Members@odata.nextLink\":\"/redfish/v1/Systems?$skip=\(start + 1)\","
            let isMore = shown.endIndex < machines.endIndex
            return answer(200, "{\(isMore ? next : "")\"Members\":[\(members)]}")
        case .system:
            guard let index = machine(at: path) else { return answer(404, #"{"error":{"message":"No such thing."}}"#) }
            return answer(200, description(of: machines[index], now: now))
        }
    }

    private func description(of machine: Machine, now: Instant) -> String {
        var power: String? = machine.isOn(now: now) ? "On" : "Off"
        var uuid = machine.uuid
        var types = ["On", "ForceOff", "GracefulShutdown", "ForceRestart", "Nmi"]
        var more = ""
        for fault in faults {
            switch fault {
            case .saysPower(let word): power = word
            case .turnsInto(let other) where !carriedOut.isEmpty: uuid = other
            case .knows(let known), .lists(let known): types = known
            case .listsByState: types = types.filter { ($0 == "On") != machine.isOn(now: now) }
            case .talks(let count): more = ",\"Oem\":\"" + String(repeating: "x", count: count) + "\""
            default: break
            }
        }
        let path = "/redfish/v1/Systems/\(machine.name)"
        let fields = [
            "\"@odata.id\":\"\(path)\"", power.map { "\"PowerState\":\"\($0)\"" }, uuid.map { "\"UUID\":\"\($0)\"" },
            "\"Actions\":{\"#ComputerSystem.Reset\":{\"target\":\"\(path)/Actions/ComputerSystem.Reset\","
                + "\"ResetType@Redfish.AllowableValues\":[\(types.map { "\"\($0)\"" }.joined(separator: ","))]}}",
        ]
        return "{" + fields.compactMap { $0 }.joined(separator: ",") + more + "}"
    }

    private mutating func reset(_ path: String, _ body: String, now: Instant) -> Answer {
        guard let index = machine(at: path), let type = body.split(separator: "\"").dropFirst(3).first else {
            return answer(400, "{}")
        }
        let isOn = machines[index].isOn(now: now)
        for case .knows(let known) in faults where !known.contains(String(type)) { return answer(400, "{}") }
        for case .listsByState(let status) in faults where (type == "On") == isOn { return answer(status, "{}") }
        for case .refusesNoChange(let status) in faults where type == (isOn ? "On" : "ForceOff") {
            let details = #"{"Message":"Not possible in the present state.","MessageId":"Base.1.0.X"}"#
            return answer(status, "{\"error\":{\"@Message.ExtendedInfo\":[\(details)]}}")
        }
        carriedOut.append("\(machines[index].name) \(type)")
        if type == "On" { machines[index].setPower(true, at: now) }
        if type == "ForceOff", !faults.contains(.stuck) { powerOff(index, now: now) }
        return faults.contains(.tasks)
            ? answer(202, #"{"TaskState":"Running"}"#, ["Location: /redfish/v1/TaskService/Tasks/1"]) : answer(204, "")
    }

    private mutating func powerOff(_ index: Int, now: Instant) {
        for case .slowOff(let delay) in faults {
            // A second "off" does not begin anew.
            if happens(.slowOff(delay), 1) { machines[index].setPower(false, at: now + delay) }
            return
        }
        machines[index].setPower(false, at: now)
        for case .comesBack(let delay) in faults where happens(.comesBack(delay), 1) {
            machines[index].setPower(true, at: now + delay)
        }
    }

    private mutating func answer(_ status: Int, _ text: String, _ fields: [String] = []) -> Answer {
        var body = text
        for case .cuts(let length, let times) in faults where happens(.cuts(length, times: times), times) {
            body = String(body.prefix(length))
        }
        var lines = ["HTTP/1.1 \(status) Whatever", "OData-Version: 4.0", "Content-Type: application/json"] + fields
        if faults.contains(.closes) { lines.append("Connection: close") }
        if status == 204 {
            lines += ["", ""]
        } else if faults.contains(.chunks) {
            let half = body.utf8.count / 2
            let parts = [body.utf8.prefix(half), body.utf8.dropFirst(half)].filter { !$0.isEmpty }
            let chunks = parts.flatMap { [String($0.count, radix: 16) + ";x=y", String($0) ?? ""] }
            lines += ["Transfer-Encoding: chunked", ""] + chunks + ["0", "", ""]
        } else {
            lines += ["Content-Length: \(body.utf8.count)", "", body]
        }
        return Answer(
            bytes: Array(lines.joined(separator: "\r\n").utf8),
            isLast: !faults.isDisjoint(with: [.closes, .closesUnsaid])
        )
    }
}
