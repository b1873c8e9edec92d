public import OCF
public import Primitives
public import Processes

/// Where a runner keeps things, and whose node it works for.
public struct RunnerSettings: Sendable {
    /// This node's name, which agents are told.
    public var node: NodeName
    /// This node's number, which agents are told.
    public var nodeNumber: NodeID
    /// Records of running processes; must survive a restart of the agent, and must not survive a reboot.
    public var stateDirectory = "/run/haven/resources"
    /// What supervised processes print.
    public var logDirectory = "/var/log/haven"
    /// Where OCF agents live.
    public var ocfRoot = "/usr/lib/ocf"
    /// The file with the site's variables for OCF agents.
    public var environmentFile: String = SiteEnvironment.standardPath
    /// Where the processes of resources are tracked.
    public var cgroups: ResourceCgroups = ResourceCgroups()
    /// What talks to the node's systemd.
    public var systemctl = "/usr/bin/systemctl"
    /// Where systemd is told about units until the next reboot; it is there where systemd runs.
    public var systemdDirectory = "/run/systemd/system"
    /// A syslog facility for OCF agents; nil where nothing listens to syslog.
    public var logFacility: String?
    /// The program that stands for those of Pacemaker which OCF agents call, and the directory where it gets their names;
    /// nil for none.
    public var tools: AgentTools?
    /// The socket on which that program reaches this node's agent; nil for the usual one.
    public var agentSocket: String?
    /// Whether it runs in a container: only virtual IPs start, and the kernel removes them after a kill.
    public var isContainer: Bool = false
    /// Takes the lines of OCF agents that are to be logged, on the runner's thread.
    public var agentLog: @Sendable (ResourceName, OCFAction, AgentLogLine) -> Void = { _, _, _ in }

    /// Why a container starts no other resource.
    var containerRefusal: String {
        "\(node) runs Haven in a container, which manages only virtual IPs; install the package for other resources"
    }

    /// The standard places.
    public init(node: NodeName, nodeNumber: NodeID) {
        self.node = node
        self.nodeNumber = nodeNumber
    }
}

/// Bounds of a runner.
public enum RunnerLimits {
    /// How many requests may wait for the runner's thread.
    public static let mailbox = 1024
    /// How many operations run at a time; an executor runs one per resource at most.
    public static let operations = 512
    /// How much of an agent's output is kept; the rest is read and dropped.
    public static let agentOutput = 64 * 1024
    /// How long an agent's metadata may be.
    public static let metadata = 1 << 20
    /// How long an agent may take to describe itself.
    public static let metadataTime = Duration.seconds(10)
    /// How long the recovery of a failed unit waits for its last error from the journal.
    public static let journalTime: Duration = .milliseconds(300)
    /// How long each call of a start check may take.
    public static let startCheckTime: Duration = .seconds(20)
    /// How long the log of a process becomes before it is turned over; one older log is kept.
    public static let log = 10 << 20
    /// How often the length of logs is looked at.
    public static let logInterval = Duration.seconds(1)
    /// How often a systemd unit is looked at that is being started or stopped.
    public static let unitInterval = Duration.milliseconds(100)
    /// How long processes that were killed may take to go.
    public static let goneAfterKill = Duration.seconds(2)
    /// How often it is looked whether they are gone.
    public static let goneInterval = Duration.milliseconds(20)
}
