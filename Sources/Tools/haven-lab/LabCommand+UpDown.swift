internal import ArgumentParser
internal import FoundationEssentials
internal import Glibc
internal import Lab
internal import LinuxIO
internal import Primitives

struct LabUp: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "up",
        abstract: "Build the lab and boot its hosts.",
        discussion: "Anything left by a crashed lab is removed first. Ctrl-C during the build removes the new lab."
    )

    @OptionGroup var options: LabOptions

    @Option(help: "The host names, separated by commas.")
    var hosts = LabSpecification.defaultHosts.joined(separator: ",")

    @Option(help: "A directory of extra fence agents for all hosts (default: fence-agents in the source tree).")
    var fenceAgents: String?

    @Flag(help: "Run systemd as PID 1 of every host, with the agent's unit.")
    var systemd: Bool = false

    @Option(help: "A directory of this computer that all hosts may write to. Repeat it for several.")
    var share: [String] = []

    func run() throws {
        var specification = try options.specification(
            hosts: hosts.split(separator: ",", omittingEmptySubsequences: false).map(String.init),
            fenceAgents: fenceAgents
        )
        if systemd { specification.systemdUnit = try LabSpecification.systemdUnit(above: specification.executable) }
        for directory in share { try specification.share(directory) }
        let signals = try SignalInput([2, 15, 1])
        try Lab.up(specification, isInterrupted: { signals.next() != nil }, progress: LabUp.tell)
    }
}

struct LabDown: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "down",
        abstract: "Remove the lab: processes, namespaces, mounts and files."
    )

    @OptionGroup var options: LabOptions

    func run() throws {
        try Lab.down(options.name, progress: LabUp.tell)
    }
}

struct LabShowStatus: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "status",
        abstract: "Show the hosts with their power and link state."
    )

    @OptionGroup var options: LabOptions

    @Flag(help: "Print JSON.")
    var json = false

    func run() throws {
        let status = try options.open().status
        if json {
            let encoder = JSONEncoder()
            encoder.outputFormatting = [.prettyPrinted, .sortedKeys]
            print(String(decoding: try encoder.encode(status), as: UTF8.self))
        } else {
            print(Self.table(status))
        }
    }

    private static func table(_ status: LabStatus) -> String {
        var rows = [["host", "power", "cables", "service", "heartbeat", "management", "BMC"]]
        for machine in status.machines {
            rows.append(
                [machine.name, machine.isOn ? "on" : "off", machine.isPlugged ? "in" : "out"]
                    + LabNetwork.allCases.map { machine.addresses[$0.rawValue] ?? "-" }
                    + [machine.controller ?? "-"]
            )
        }
        var lines = [TextTable.text(rows)]
        if let partition = status.partition { lines.append("partition: \(partition)") }
        return lines.joined(separator: "\n")
    }
}

extension LabUp {
    /// Prints a line at once, also into a pipe: who watches wants to know now.
    static func tell(_ line: String) {
        print(line)
        fflush(nil)
    }
}
