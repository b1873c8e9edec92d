/// Something that a start on this node would lack, or that a check could not confirm.
public struct StartLack: Hashable, Sendable {
    /// What could still provide it before the start.
    public enum Source: Hashable, Sendable {
        /// Only an operator, as with a package or a user.
        case none
        /// An earlier resource other than an address, such as a file system.
        case storage
        /// Any earlier resource.
        case anyResource
        /// The check had no clear result.
        case unknown
    }

    /// What `check_binary` of ocf-shellfuncs reports.
    private static let missingCommand: String = "couldn't find command: "

    /// Agents such as `IPsrcaddr` and `Route` report a missing address as "not installed".
    private static let networkWords: [String] = ["address", "gateway", "interface", "network", "route", "serving"]

    /// What could still provide it.
    public let source: Source
    /// What it is.
    public let text: String

    /// Describes a result.
    public init(_ source: Source, _ text: String) { (self.source, self.text) = (source, text) }

    /// The result of an OCF agent's `validate-all`; nil if it has passed, or is not implemented.
    ///
    /// `source` judges the path of a missing program.
    public init?(validation code: OCFExitCode, reason: String?, source: (String) -> Source) {
        let text: String =
            "its agent's validate-all fails" + (reason.map { ": \($0)" } ?? " with code \(code.rawValue)")
        let command: Substring? = reason.flatMap { $0.firstRange(of: Self.missingCommand) }.flatMap {
            reason?[$0.upperBound...]
        }
        let isAboutNetwork: Bool = Self.networkWords.contains { reason?.lowercased().contains($0) == true }
        switch code.rawValue {
        case 0, 3: return nil
        case 5 where command == nil && isAboutNetwork: self.init(.anyResource, text)
        case 4, 5: self.init(command.map { $0.hasPrefix("/") ? source(String($0)) : .none } ?? .storage, text)
        case 2, 6: self.init(.anyResource, text)
        default: self.init(.unknown, text)
        }
    }
}

/// What a systemd unit needs in order to start, from `systemctl show`.
public struct UnitNeeds: Hashable, Sendable {
    /// The properties to ask for.
    public static let properties: String = "LoadState,ExecStart,User,DynamicUser,RootDirectory,RootImage"

    /// `loaded`, or why systemd cannot use the unit; nil if it did not say.
    public let loadState: String?
    /// The absolute paths of the programs whose failure counts.
    public let programs: [String]
    /// The account that must exist.
    public let user: String?

    /// Reads `NAME=VALUE` lines.
    public init(parsing output: String) {
        let lines: [Substring] = output.split(separator: "\n")
        func values(_ name: String) -> [Substring] {
            lines.filter { $0.hasPrefix("\(name)=") }.map { $0.dropFirst(name.count + 1) }.filter { !$0.isEmpty }
        }
        let hasOwnRoot: Bool = !(values("RootDirectory") + values("RootImage")).isEmpty
        loadState = values("LoadState").first.map(String.init)
        user = hasOwnRoot || values("DynamicUser") == ["yes"] ? nil : values("User").first.map(String.init)
        programs = values("ExecStart").compactMap { command in
            guard !hasOwnRoot, command.hasPrefix("{ path=/"), !command.contains("ignore_errors=yes"),
                let end: Substring.Index = command.firstRange(of: " ; argv[]=")?.lowerBound
            else { return nil }
            return String(command[..<end].dropFirst("{ path=".count))
        }
    }
}
