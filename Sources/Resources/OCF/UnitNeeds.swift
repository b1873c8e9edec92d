/// What a systemd unit needs in order to start, from `systemctl show`.
public struct UnitNeeds: Hashable, Sendable {
    /// The properties to ask for.
    public static let properties: String =
        "LoadState,ExecStart,ExecStartPre,User,DynamicUser,RootDirectory,RootImage,EnvironmentFiles,WorkingDirectory,MainPID"
        + ",Requires,Requisite,BindsTo,RuntimeDirectory"

    /// `loaded`, or why systemd cannot use the unit; nil if it did not say.
    public let loadState: String?
    /// The absolute paths of the programs whose failure counts.
    public let programs: [String]
    /// The account that must exist.
    public let user: String?
    /// The command lines, environment files and directory whose failure counts.
    public let arguments: [String]
    /// The services, sockets and mounts without which it does not start.
    public let requiredUnits: [String]
    /// Whether systemd or an earlier command may make its directories in `/run`.
    public let isPrepared: Bool
    /// Nil unless it runs.
    public let mainProcess: Int32?

    /// Reads `NAME=VALUE` lines.
    public init(parsing output: String) {
        let lines: [Substring] = output.split(separator: "\n")
        func values(_ name: String) -> [Substring] {
            lines.filter { $0.hasPrefix("\(name)=") }.map { $0.dropFirst(name.count + 1) }.filter { !$0.isEmpty }
        }
        let hasOwnRoot: Bool = !(values("RootDirectory") + values("RootImage")).isEmpty
        loadState = values("LoadState").first.map(String.init)
        user = hasOwnRoot || values("DynamicUser") == ["yes"] ? nil : values("User").first.map(String.init)
        mainProcess = values("MainPID").first.flatMap { $0 == "0" ? nil : Int32($0) }
        isPrepared = !(values("RuntimeDirectory") + values("ExecStartPre")).isEmpty
        requiredUnits = ["Requires", "Requisite", "BindsTo"].flatMap(values).flatMap { $0.split(separator: " ") }
            .filter { [".service", ".socket", ".mount"].contains(where: $0.hasSuffix) && $0 != "-.mount" }
            .map(String.init)
        let settings: [Substring] = ["ExecStart", "ExecStartPre", "EnvironmentFiles", "WorkingDirectory"].flatMap(
            values
        )
        arguments = hasOwnRoot ? [] : settings.filter { !$0.contains("ignore_errors=yes") }.map(String.init)
        programs = values("ExecStart").compactMap { command in
            guard !hasOwnRoot, command.hasPrefix("{ path=/"), !command.contains("ignore_errors=yes"),
                let end: Substring.Index = command.firstRange(of: " ; argv[]=")?.lowerBound
            else { return nil }
            return String(command[..<end].dropFirst("{ path=".count))
        }
    }
}
