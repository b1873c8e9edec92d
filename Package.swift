// swift-tools-version: 6.3
import PackageDescription

// Settings every Swift target shares. `package` access blocks cross-module inlining on this
// toolchain, so hot interfaces are `public` and `@inlinable`; nothing here is a library product.
let shared: [SwiftSetting] = [
    .swiftLanguageMode(.v6),
    .treatAllWarnings(as: .error),
    .enableUpcomingFeature("ExistentialAny"),
    .enableUpcomingFeature("InternalImportsByDefault"),
    .enableUpcomingFeature("MemberImportVisibility"),
    .enableUpcomingFeature("NonisolatedNonsendingByDefault"),
    .enableUpcomingFeature("InferIsolatedConformances"),
    .enableUpcomingFeature("ImmutableWeakCaptures"),
]

// Planted bugs exist in debug builds and in `make simulator`, never in shipped programs.
let plantedBugs: SwiftSetting = .define(
    "HAVEN_PLANTED_BUGS",
    Context.environment["HAVEN_PLANTED_BUGS"] == nil ? .when(configuration: .debug) : nil
)

/// A target that decides or parses: no clock, no system call, no Foundation (TidyTests checks it).
func pure(
    _ name: String,
    _ dependencies: [Target.Dependency] = [],
    resources: [Resource]? = nil,
    settings: [SwiftSetting] = []
) -> Target {
    .target(
        name: name,
        dependencies: dependencies,
        resources: resources,
        swiftSettings: shared + [.strictMemorySafety(), .enableExperimentalFeature("Lifetimes")] + settings
    )
}

/// A target that acts: system calls, processes, sockets, files.
func shell(_ name: String, _ dependencies: [Target.Dependency] = []) -> Target {
    .target(name: name, dependencies: dependencies, swiftSettings: shared)
}

/// An executable: wiring, arguments, exit codes.
func program(_ name: String, _ dependencies: [Target.Dependency], exclude: [String] = []) -> Target {
    .executableTarget(name: name, dependencies: dependencies, exclude: exclude, swiftSettings: shared)
}

/// `exclude` names folders of data that the tests read where they stand.
func tests(_ name: String, _ dependencies: [Target.Dependency], exclude: [String] = []) -> Target {
    .testTarget(name: name, dependencies: dependencies, exclude: exclude, swiftSettings: shared)
}

/// Places targets in `Sources/NAME`, and test targets and their support in `Tests/NAME`.
func group(_ name: String, _ targets: [Target]) -> [Target] {
    for target in targets {
        target.path = "\(target.isTest || name == "Support" ? "Tests" : "Sources")/\(name)/\(target.name)"
    }
    return targets
}

let argumentParser: Target.Dependency = .product(name: "ArgumentParser", package: "swift-argument-parser")
let logging: Target.Dependency = .product(name: "Logging", package: "swift-log")
let yams: Target.Dependency = .product(name: "Yams", package: "Yams")
let grdb: Target.Dependency = .product(name: "GRDB", package: "GRDB.swift")
let sockets: Target.Dependency = .product(name: "FlyingSocks", package: "FlyingFox")

// Compiled into the proxy, so that no file has to be installed beside it.
let dashboardPage: [Resource] = [.embedInCode("Page")]
// What `bench instructions` compares with.
let instructionCounts: [String] = ["instructions.txt"]

// The groups from the bottom up. Apart from tests, a target depends only on targets that are declared before it
// (TidyTests checks that).
var targets: [Target] = []

// Values and parsers that know neither the system nor a cluster.
targets += group(
    "Base",
    [
        pure("Bytes"),
        pure("XML"),
        // Instants, addresses, identifiers, secrets and the calendar.
        pure("Primitives"),
        pure("ByteRegex"),
        // The switches of planted bugs.
        pure("FaultInjection", settings: [plantedBugs]),
        // The oldest system that Haven works on.
        pure("Prerequisites"),
        // What --version prints. The plugin writes version and commit before every build.
        .target(name: "BuildVersion", swiftSettings: shared, plugins: ["StampVersion"]),
        tests("BytesTests", ["Bytes"]),
        tests("XMLTests", ["XML"]),
        tests("PrimitivesTests", ["Primitives"]),
        tests("ByteRegexTests", ["ByteRegex", "Primitives"]),
    ]
)

// System calls and libraries; they know no cluster.
targets += group(
    "Platform",
    [
        // System calls that Swift cannot reach or that must inline.
        .target(name: "CLinux"),
        // The macros and handshake callbacks of libssl.
        .target(name: "CTLS"),
        .systemLibrary(name: "COpenSSL", pkgConfig: "libcrypto", providers: [.apt(["libssl-dev"])]),
        // HTTP/2 framing and HPACK.
        .systemLibrary(name: "CNGHTTP2", pkgConfig: "libnghttp2", providers: [.apt(["libnghttp2-dev"])]),
        // Compression of HTTP responses.
        .systemLibrary(name: "CZlib", pkgConfig: "zlib", providers: [.apt(["zlib1g-dev"])]),
        // Queries to chosen DNS servers, through the C library's resolver.
        .target(name: "CResolver", linkerSettings: [.linkedLibrary("resolv")]),
        // Landlock and seccomp for the proxy.
        .target(name: "CSandbox"),
        shell("LinuxIO", ["CLinux", "Primitives"]),
        shell("Cryptography", ["COpenSSL"]),
        // Reads and checks X.509 certificates and their keys.
        shell("Certificates", ["Bytes", "CTLS", "Primitives"]),
        // TLS for clients outside the proxy's event loops.
        shell("TLSClient", ["CTLS"]),
        shell("Store", ["Bytes", "CLinux", "LinuxIO", "Primitives", grdb]),
        // Chooses the probes of virtual IPs, and decides from their answers.
        pure("ProbeEvidence", ["Primitives"]),
        shell("Netlink", ["CLinux", "LinuxIO", "Primitives", "ProbeEvidence"]),
        shell("Processes", ["CLinux", "LinuxIO", "Primitives"]),
        shell("Supervision", ["CLinux", "LinuxIO", "Primitives", "Processes"]),
        // The daemons' own log lines.
        shell("ProgramLog", ["Bytes", "CLinux", "LinuxIO", "Primitives"]),
        tests("ProgramLogTests", ["CLinux", "LinuxIO", "ProgramLog", "TestSupport"]),
        tests("LinuxIOTests", ["CLinux", "LinuxIO", "Primitives", "TestSupport"]),
        tests("CryptographyTests", ["Bytes", "Cryptography"]),
        tests("TLSClientTests", ["CLinux", "CTLS", "TLSClient"]),
        tests("StoreTests", ["Store", "TestSupport", grdb]),
        tests("ProbeEvidenceTests", ["Primitives", "ProbeEvidence"]),
        tests("NetlinkTests", ["Bytes", "CLinux", "LinuxIO", "Netlink", "Primitives", "ProbeEvidence", "TestSupport"]),
        tests("ProcessesTests", ["CLinux", "LinuxIO", "Primitives", "Processes", "TestSupport"]),
    ]
)

// The configuration and the replicated state.
targets += group(
    "Model",
    [
        // What both configuration models share: limits, problems and the kinds of options.
        pure("ConfigurationSchema", ["Primitives"]),
        // HAProxy's ACLs and rules: the stored text, its syntax tree and the parser.
        pure("RuleLanguage", ["ByteRegex", "Bytes", "Primitives"]),
        pure("LoadBalancerModel", ["ByteRegex", "Bytes", "ConfigurationSchema", "Primitives", "RuleLanguage"]),
        pure("ClusterModel", ["ConfigurationSchema", "LoadBalancerModel", "Primitives", "RuleLanguage"]),
        // What the log's entries add up to on every node.
        pure(
            "ReplicatedState",
            ["ClusterModel", "ConfigurationSchema", "LoadBalancerModel", "Primitives", "RuleLanguage"]
        ),
        tests("RuleLanguageTests", ["RuleLanguage"]),
        tests(
            "ClusterModelTests",
            [
                "ClusterModel", "ConfigurationSchema", "LoadBalancerModel", "Primitives", "ReplicatedState",
                "RuleLanguage",
            ]
        ),
    ]
)

// The data plane. Of the models it knows only LoadBalancerModel.
targets += group(
    "LoadBalancer",
    [
        pure("HTTP1", ["Primitives"]),
        // Translates between header lists and HTTP/1.1 text, and limits frame rates.
        pure("HTTP2", ["HTTP1"]),
        pure("ProxyProtocol", ["Bytes", "LoadBalancerModel"]),
        pure("Balancing", ["ByteRegex", "Bytes", "LoadBalancerModel", "Primitives"]),
        // One HTTP check over HTTP/2, for health checks and the failover test.
        shell("HTTP2Checks", ["Balancing", "CNGHTTP2", "LoadBalancerModel"]),
        // Compiles and evaluates ACLs, rules and routing.
        pure("Rules", ["ByteRegex", "Bytes", "HTTP1", "LoadBalancerModel", "Primitives", "RuleLanguage"]),
        // The HTML, CSS and JavaScript of the dashboard.
        pure("Dashboard", resources: dashboardPage),
        // The proxy's counters in HAProxy's formats, and Prometheus's text format.
        pure("Statistics", ["Balancing", "Bytes", "LoadBalancerModel"]),
        // Routes, responses and caching of the dashboard, the JSON API and the metrics.
        pure(
            "Services",
            [
                "Balancing", "Bytes", "Dashboard", "HTTP1", "LoadBalancerModel", "Primitives", "RuleLanguage", "Rules",
                "Statistics",
            ]
        ),
        // The commands of HAProxy's stats socket.
        pure("RuntimeAPI", ["Balancing", "LoadBalancerModel", "Primitives", "Statistics"]),
        // The protocol between the agent and the proxy.
        shell(
            "ProxyControl",
            [
                "Balancing", "ByteRegex", "Bytes", "CLinux", "ConfigurationSchema", "LinuxIO", "LoadBalancerModel",
                "Primitives", "RuleLanguage", "Statistics",
            ]
        ),
        shell(
            "Proxy",
            [
                "Balancing", "BuildVersion", "Bytes", "CLinux", "CNGHTTP2", "CTLS", "CZlib", "Certificates", "HTTP1",
                "HTTP2", "HTTP2Checks", "LinuxIO", "LoadBalancerModel", "Primitives", "ProgramLog", "ProxyControl",
                "ProxyProtocol", "RuleLanguage", "Rules", "Services", "Statistics", "TLSClient", "CSandbox",
            ]
        ),
        tests(
            "StatisticsTests",
            ["Balancing", "Bytes", "LoadBalancerModel", "Primitives", "RuntimeAPI", "Statistics"]
        ),
        tests("HTTP1Tests", ["HTTP1"]),
        tests("HTTP2Tests", ["HTTP1", "HTTP2"]),
        tests("RulesTests", ["HTTP1", "LoadBalancerModel", "Primitives", "RuleLanguage", "Rules"]),
        tests(
            "ServicesTests",
            [
                "Balancing", "HTTP1", "LoadBalancerModel", "Primitives", "RuleLanguage", "Rules", "Services",
                "Statistics",
            ]
        ),
        tests("ProxyProtocolTests", ["Bytes", "LoadBalancerModel", "Primitives", "ProxyProtocol"]),
        tests("BalancingTests", ["Balancing", "Bytes", "LoadBalancerModel", "Primitives"]),
        tests(
            "ProxyTests",
            [
                "Balancing", "Bytes", "CLinux", "CNGHTTP2", "CTLS", "CZlib", "Certificates", "ClusterModel",
                "ConfigurationSchema",
                "HAProxyConfig", "HTTP1", "LinuxIO", "LoadBalancerModel", "Primitives", "Processes", "Proxy",
                "ProxyControl", "RuleLanguage", "Services", "Statistics", "TestSupport",
            ],
            exclude: ["Measured"]
        ),
    ]
)

// Quorum, scheduling and the traffic between agents.
targets += group(
    "Cluster",
    [
        // The fixed durations of the cores.
        pure("Timing"),
        pure("Consensus", ["Bytes", "ClusterModel", "FaultInjection", "Primitives", "ReplicatedState", "Timing"]),
        pure("Placement", ["ClusterModel", "Primitives", "ReplicatedState"]),
        pure(
            "Recovery",
            [
                "ClusterModel", "ConfigurationSchema", "FaultInjection", "LoadBalancerModel", "Placement", "Primitives",
                "ReplicatedState", "Timing",
            ]
        ),
        // What a node could serve, from its checks, probes and proxy.
        pure(
            "Readiness",
            [
                "Balancing", "ClusterModel", "FaultInjection", "LoadBalancerModel", "Placement", "Primitives",
                "ReplicatedState",
            ]
        ),
        // One node's cores wired together: the value that both the agent and the simulator run.
        pure(
            "NodeCore",
            [
                "ClusterModel", "ConfigurationSchema", "Consensus", "FaultInjection", "LoadBalancerModel", "Placement",
                "Primitives", "Recovery", "ReplicatedState", "Timing", "Readiness",
            ]
        ),
        // The cluster-wide event timeline: merging, bounds, exchange and failover summaries.
        pure("Timeline", ["Primitives"]),
        // Which events become alerts, who delivers them, and what agents and webhooks receive.
        pure("Alerting", ["ClusterModel", "LoadBalancerModel", "Primitives", "Timeline"]),
        // When a node check has failed, and which notify scripts are due.
        pure("NodeChecks", ["ClusterModel", "Primitives"]),
        // The tie-breaker check of a two-node cluster.
        pure("Arbiter", ["Bytes", "ClusterModel", "ConfigurationSchema", "Primitives"]),
        pure("TransportCore", ["Bytes", "ClusterModel", "FaultInjection", "Primitives"]),
        shell("SealedTransport", ["Bytes", "ClusterModel", "Cryptography", "Primitives", "TransportCore"]),
        shell(
            "ClusterSetup",
            [
                "Bytes", "CLinux", "ClusterModel", "LinuxIO", "Netlink", "Primitives", "Processes", "SealedTransport",
                "Store", "TransportCore",
            ]
        ),
        tests("ConsensusTests", ["Bytes", "ClusterModel", "Consensus", "Primitives"]),
        tests("PlacementTests", ["ClusterModel", "Placement", "Primitives", "ReplicatedState"]),
        tests(
            "NodeCoreTests",
            [
                "ClusterModel", "Consensus", "LoadBalancerModel", "NodeCore", "Primitives", "Recovery",
                "ReplicatedState", "Timing",
            ]
        ),
        tests(
            "RecoveryTests",
            [
                "ClusterModel", "ConfigurationSchema", "LoadBalancerModel", "Placement", "Primitives", "Recovery",
                "ReplicatedState", "Timing",
            ],
            exclude: ["Golden"]
        ),
        tests(
            "ReadinessTests",
            [
                "Balancing", "ClusterModel", "LoadBalancerModel", "Placement", "Primitives", "Readiness",
                "ReplicatedState",
            ]
        ),
        tests("TimelineTests", ["Primitives", "Timeline"]),
        tests("ArbiterTests", ["Arbiter", "Bytes", "Primitives"]),
        tests("AlertingTests", ["Alerting", "ClusterModel", "LoadBalancerModel", "Primitives", "Timeline"]),
        tests("TransportCoreTests", ["Bytes", "ClusterModel", "Primitives", "TransportCore"]),
        tests(
            "SealedTransportTests",
            ["Bytes", "ClusterModel", "Cryptography", "Primitives", "SealedTransport", "TestSupport", "TransportCore"]
        ),
    ]
)

// Running resources on a node.
targets += group(
    "Resources",
    [
        // The OCF resource agent API. Fence agents describe themselves in the same metadata format.
        pure("OCF", ["ClusterModel", "FaultInjection", "Primitives", "ReplicatedState", "XML"]),
        // Between the executor's operations and OCF calls, for the runner and the simulator.
        pure("OCFOperations", ["ClusterModel", "OCF", "Recovery"]),
        // Compares what a standby has with what the holder of a resource has.
        pure("StandbyChecks", ["ClusterModel", "Primitives", "ReplicatedState"]),
        shell(
            "ResourceRunner",
            [
                "CLinux", "ClusterModel", "ConfigurationSchema", "LinuxIO", "Netlink", "OCF", "OCFOperations",
                "Primitives", "ProbeEvidence", "Processes", "Recovery", "Supervision", "Timing", "Readiness",
                "ReplicatedState", "StandbyChecks",
            ]
        ),
        // Releases what a lease covered when the agent cannot.
        shell(
            "Guard",
            [
                "CLinux", "ClusterModel", "LinuxIO", "Netlink", "Primitives", "Processes", "ProgramLog",
                "ReplicatedState", "Timing",
            ]
        ),
        tests("StandbyChecksTests", ["ClusterModel", "Primitives", "ReplicatedState", "StandbyChecks"]),
        tests("OCFTests", ["ClusterModel", "OCF", "Primitives", "ReplicatedState"]),
        tests(
            "ResourceRunnerTests",
            [
                "CLinux", "ClusterModel", "ConfigurationSchema", "LinuxIO", "Netlink", "OCF", "Primitives", "Processes",
                "Recovery", "ReplicatedState", "ResourceRunner", "Supervision", "TestSupport", "Readiness",
                "StandbyChecks",
            ]
        ),
        tests(
            "GuardTests",
            [
                "CLinux", "ClusterModel", "Guard", "LinuxIO", "Netlink", "Primitives", "Processes", "ReplicatedState",
                "TestSupport",
            ]
        ),
    ]
)

// Fence agents and the native BMC clients.
targets += group(
    "Fencing",
    [
        // The fence agent API and the sequence of a verified power-off.
        pure("FenceProtocol", ["Bytes", "ClusterModel", "OCF", "Primitives", "XML"]),
        // IPMI 2.0 sessions.
        pure("RMCPPlus", ["Bytes", "FenceProtocol", "Primitives"]),
        pure("Redfish", ["Bytes", "FenceProtocol", "HTTP1", "Primitives"]),
        shell(
            "FenceRunner",
            [
                "Bytes", "CLinux", "CTLS", "ClusterModel", "Cryptography", "FenceProtocol", "LinuxIO", "OCF",
                "Primitives", "Processes", "RMCPPlus", "Redfish", "Supervision", "TLSClient",
            ]
        ),
        // The native clients as fence agents, for Pacemaker too.
        shell(
            "FenceCommands",
            ["BuildVersion", "Bytes", "CLinux", "FenceProtocol", "FenceRunner", "LinuxIO", "Primitives", "Processes"]
        ),
        tests("FenceProtocolTests", ["ClusterModel", "FenceProtocol", "OCF", "Primitives"]),
        tests(
            "RMCPPlusTests",
            ["Bytes", "Cryptography", "FenceProtocol", "Primitives", "RMCPPlus", "SimulatedBMC"],
            exclude: ["Vectors"]
        ),
        tests("RedfishTests", ["FenceProtocol", "Primitives", "Redfish", "SimulatedRedfish"], exclude: ["Replies"]),
        tests(
            "FenceRunnerTests",
            [
                "CLinux", "ClusterModel", "FenceProtocol", "FenceRunner", "LinuxIO", "OCF", "Primitives", "Processes",
                "RMCPPlus", "Redfish", "SimulatedBMC", "SimulatedRedfish", "Supervision", "TestSupport",
            ]
        ),
    ]
)

// The text forms of a configuration.
targets += group(
    "Configuration",
    [
        // Cluster YAML and command-line options.
        pure(
            "ClusterConfig",
            [
                "Bytes", "ClusterModel", "ConfigurationSchema", "LoadBalancerModel", "Primitives", "ReplicatedState",
                "RuleLanguage", yams,
            ]
        ),
        // What all importers share: the text of their input, and their findings.
        pure("ImportReport", ["Bytes"]),
        // Converts haproxy.cfg into listeners and pools.
        pure(
            "HAProxyConfig",
            [
                "Bytes", "ClusterModel", "ConfigurationSchema", "ImportReport", "LoadBalancerModel", "Primitives",
                "RuleLanguage",
            ]
        ),
        // Converts keepalived.conf into virtual IPs and their constraints.
        pure("KeepalivedConfig", ["Bytes", "ClusterModel", "ConfigurationSchema", "ImportReport", "Primitives"]),
        pure(
            "PacemakerCIB",
            [
                "ByteRegex", "ClusterModel", "ConfigurationSchema", "ImportReport", "OCF", "Placement", "Primitives",
                "ReplicatedState", "XML",
            ]
        ),
        tests(
            "ClusterConfigTests",
            [
                "ClusterConfig", "ClusterModel", "ConfigurationSchema", "LoadBalancerModel", "Primitives",
                "ReplicatedState", "RuleLanguage", "TestSupport",
            ]
        ),
        tests(
            "KeepalivedConfigTests",
            ["ClusterModel", "ImportReport", "KeepalivedConfig", "Placement", "Primitives"]
        ),
        tests(
            "HAProxyConfigTests",
            [
                "ClusterConfig", "ClusterModel", "ConfigurationSchema", "HAProxyConfig", "ImportReport",
                "LoadBalancerModel", "Primitives", "RuleLanguage", "TestSupport",
            ]
        ),
        tests(
            "PacemakerCIBTests",
            [
                "CIBReplay", "ClusterConfig", "ClusterModel", "ConfigurationSchema", "ImportReport", "PacemakerCIB",
                "Placement", "Primitives", "RandomClusters", "ReplicatedState", "TestSupport",
            ],
            exclude: ["Oracle"]
        ),
    ]
)

// The agent and its admin socket.
targets += group(
    "Daemon",
    [
        // Operators' requests and their responses.
        pure(
            "AdminAPI",
            [
                "ClusterModel", "ConfigurationSchema", "LoadBalancerModel", "Placement", "Primitives",
                "ReplicatedState", "RuleLanguage", "Timeline", "Balancing", "StandbyChecks",
            ]
        ),
        // Their JSON form, and the admin socket.
        shell(
            "AdminIO",
            [
                "AdminAPI", "Bytes", "CLinux", "ClusterModel", "Cryptography", "HTTP1", "LinuxIO", "Placement",
                "Primitives", "ReplicatedState", sockets,
            ]
        ),
        // Routes, checks and forecasts operators' requests; the agent and the simulator both run it.
        pure(
            "RequestCore",
            [
                "AdminAPI", "Balancing", "ClusterModel", "ConfigurationSchema", "Consensus", "LoadBalancerModel",
                "NodeCore", "Placement", "Primitives", "Recovery", "ReplicatedState", "RuleLanguage",
            ]
        ),
        shell(
            "ClusterAgent",
            [
                "AdminAPI", "AdminIO", "Alerting", "Arbiter", "Balancing", "BuildVersion", "Bytes", "CLinux",
                "Certificates",
                "ClusterModel", "ClusterSetup", "ConfigurationSchema", "Consensus", "Cryptography", "FenceProtocol",
                "FenceRunner", "Guard", "KeepalivedConfig", "LinuxIO", "LoadBalancerModel", "NodeCore", "OCF",
                "Placement", "Primitives", "Processes", "ProxyControl", "Recovery", "ReplicatedState", "ResourceRunner",
                "RuleLanguage", "RuntimeAPI", "SealedTransport", "Statistics", "Store", "Supervision", "Timeline",
                "TransportCore", "XML", "NodeChecks", "Netlink", "CResolver", "RequestCore", "OCFOperations",
                "ProbeEvidence", "ProgramLog", logging, "Readiness", "StandbyChecks",
            ]
        ),
        tests("RequestCoreTests", ["Primitives", "RequestCore"]),
        tests(
            "AdminAPITests",
            [
                "AdminAPI", "AdminIO", "CLinux", "ClusterModel", "LinuxIO", "LoadBalancerModel", "Placement",
                "Primitives", "ReplicatedState", "TestSupport",
            ]
        ),
        tests(
            "ClusterAgentTests",
            [
                "AdminAPI", "AdminIO", "Arbiter", "Balancing", "Bytes", "CLinux", "ClusterAgent", "ClusterModel",
                "ClusterSetup",
                "Consensus", "Cryptography", "FenceProtocol", "Guard", "LinuxIO", "LoadBalancerModel", "NodeCore",
                "OCF", "Placement", "Primitives", "Processes", "ProxyControl", "Recovery", "ReplicatedState",
                "ResourceRunner", "RuleLanguage", "RuntimeAPI", "Statistics", "Store", "TestSupport", "Timeline",
                "TransportCore", "Alerting", "Supervision", "NodeChecks", "RequestCore", "ClusterConfig",
                "ConfigurationSchema", logging, "Readiness", "StandbyChecks",
            ]
        ),
    ]
)

// The commands of `haven`.
targets += group(
    "CLI",
    [
        shell(
            "HavenCommands",
            [
                "AdminAPI", "AdminIO", "Alerting", "Balancing", "BuildVersion", "ByteRegex", "Bytes", "CLinux", "CTLS",
                "Certificates",
                "ClusterConfig", "ClusterModel", "ClusterSetup", "ConfigurationSchema", "Consensus", "Cryptography",
                "FenceRunner",
                "HAProxyConfig", "HTTP2Checks", "ImportReport", "KeepalivedConfig", "LinuxIO", "LoadBalancerModel",
                "OCF", "PacemakerCIB", "Placement", "Primitives", "Processes", "ReplicatedState", "RuleLanguage",
                "Rules", "TLSClient", "Timeline", "XML",
                argumentParser,
            ]
        ),
        tests(
            "HavenCommandsTests",
            [
                "AdminAPI", "AdminIO", "Alerting", "CLinux", "ClusterConfig", "ClusterModel", "ConfigurationSchema",
                "HavenCommands", "ImportReport", "Lab",
                "LinuxIO", "LoadBalancerModel", "Placement", "Primitives", "Processes", "ReplicatedState",
                "RequestCore", "RuleLanguage", "TestSupport", "Timeline", argumentParser,
            ]
        ),
    ]
)

// What the main package ships. IntegrationTests run them on lab hosts and need root.
targets += group(
    "Programs",
    [
        program("haven", ["HavenCommands"]),
        program(
            "havend",
            [
                "BuildVersion", "CLinux", "ClusterAgent", "ClusterSetup", "LinuxIO", "Prerequisites", "Primitives",
                "Processes", "ProgramLog", argumentParser, logging,
            ]
        ),
        program("haven-proxy", ["BuildVersion", "CLinux", "LinuxIO", "ProgramLog", "Proxy", "ProxyControl"]),
        program("haven-guard", ["BuildVersion", "CLinux", "Guard", "LinuxIO", "Processes", "ProgramLog"]),
        program("fence_haven_ipmi", ["FenceCommands"]),
        program("fence_haven_redfish", ["FenceCommands"]),
        tests(
            "IntegrationTests",
            [
                "AdminAPI", "AdminIO", "CLinux", "ClusterModel", "Lab", "LinuxIO", "Primitives", "Processes",
                "ReplicatedState",
                "TestSupport", "Tour",
            ]
        ),
        tests("DifferentialTests", ["Processes", "TestSupport"]),
        tests("PackagingTests", ["CLinux", "Prerequisites", "Processes", "TestSupport"]),
    ]
)

// Not part of the main package.
targets += group(
    "Tools",
    [
        // Hosts as network namespaces, with BMCs and faults.
        shell("Lab", ["CLinux", "LinuxIO", "Primitives", "Processes"]),
        shell(
            "Tour",
            [
                "AdminAPI", "AdminIO", "CLinux", "ClusterModel", "Lab", "LinuxIO", "LoadBalancerModel", "Primitives",
                "Processes",
                "ReplicatedState", "RuleLanguage",
            ]
        ),
        program(
            "haven-lab",
            ["BuildVersion", "ClusterModel", "Lab", "LinuxIO", "Primitives", "Processes", "Tour", argumentParser]
        ),
        pure(
            "Simulation",
            [
                "AdminAPI", "Bytes", "ClusterModel", "Consensus", "LoadBalancerModel", "NodeCore", "OCF",
                "OCFOperations", "Primitives", "ProbeEvidence", "Recovery", "ReplicatedState", "RequestCore",
                "TransportCore", "Timing", "Balancing", "NodeChecks", "Placement", "Readiness",
            ]
        ),
        program("simulate", ["FaultInjection", "Simulation", argumentParser]),
        // Runs an imported CIB through the production cores, from its status.
        pure(
            "CIBReplay",
            [
                "ClusterConfig", "ClusterModel", "ImportReport", "OCF", "OCFOperations", "PacemakerCIB", "Placement",
                "Primitives", "Recovery", "ReplicatedState", "XML",
            ]
        ),
        pure("RandomClusters", ["CIBReplay", "ClusterModel", "PacemakerCIB", "Primitives"]),
        // Compares the scheduler with Pacemaker's.
        program(
            "oracle",
            [
                "CIBReplay", "ClusterModel", "ConfigurationSchema", "ImportReport", "PacemakerCIB", "Placement",
                "Primitives", "RandomClusters", "ReplicatedState", "XML", argumentParser,
            ]
        ),
        // The fuzz targets, shared by the tests and `make fuzz`.
        shell(
            "Fuzzing",
            [
                "Balancing", "ByteRegex", "Bytes", "Certificates", "ClusterModel", "ConfigurationSchema",
                "FenceProtocol", "HAProxyConfig",
                "HTTP1", "HTTP2", "ImportReport", "KeepalivedConfig", "LoadBalancerModel", "Primitives", "ProxyControl",
                "ProxyProtocol", "RMCPPlus", "Redfish", "RuleLanguage", "Rules", "Statistics",
            ]
        ),
        program(
            "bench",
            [
                "AdminAPI", "AdminIO", "Bytes", "CLinux", "CTLS", "ClusterModel", "ClusterSetup", "Lab", "LinuxIO",
                "LoadBalancerModel", "Primitives", "Processes", "ProxyControl", "RuleLanguage", "Store", "TLSClient",
            ],
            exclude: instructionCounts
        ),
        program("manpages", [argumentParser]),
        tests("LabTests", ["Lab", "LinuxIO", "Primitives", "Processes", "TestSupport"]),
        tests("TourTests", ["AdminAPI", "LoadBalancerModel", "Primitives", "RuleLanguage", "Tour"]),
        // Generates docs/reference, and checks that it is current.
        tests(
            "ReferenceTests",
            [
                "ClusterConfig", "ClusterModel", "ConfigurationSchema", "HavenCommands", "LoadBalancerModel",
                "HAProxyConfig", "Primitives", "TestSupport", "manpages", argumentParser,
            ]
        ),
        tests(
            "SimulationTests",
            [
                "AdminAPI", "ClusterModel", "Consensus", "LoadBalancerModel", "NodeCore", "Primitives",
                "ReplicatedState", "RequestCore", "Simulation",
            ],
            exclude: ["Golden"]
        ),
        tests("FuzzingTests", ["Fuzzing"], exclude: ["Corpus"]),
        tests("TidyTests", ["TestSupport"]),
    ]
)

// What test targets share.
targets += group(
    "Support",
    [
        shell("TestSupport"),
        shell("SimulatedBMC", ["Cryptography", "LinuxIO", "Primitives", "Supervision"]),
        shell("SimulatedRedfish", ["CLinux", "CTLS", "LinuxIO", "Primitives", "Supervision"]),
    ]
)

// The optimizer takes most of a release build's time, and these mostly wait for an agent, a file or a person.
let unoptimized: Set<String> = [
    "ClusterConfig", "ClusterSetup", "FenceCommands", "HavenCommands", "KeepalivedConfig", "Lab", "PacemakerCIB",
    "Tour", "haven-lab", "manpages",
]
for target in targets where unoptimized.contains(target.name) && Context.environment["HAVEN_FUZZ"] == nil {
    target.swiftSettings?.append(.unsafeFlags(["-Onone", "-assert-config", "Release"], .when(configuration: .release)))
}

// Unoptimized, these slow down the simulator, the tests of the scheduler and the agents in labs. Assertions stay on.
let cores: Set<String> = [
    "Bytes", "CIBReplay", "ClusterModel", "Consensus", "LinuxIO", "Netlink", "NodeCore", "PacemakerCIB", "Placement",
    "Primitives", "RandomClusters", "Readiness", "Recovery", "ReplicatedState", "Simulation", "TransportCore", "XML",
]
for target in targets where cores.contains(target.name) && Context.environment["HAVEN_OPTIMIZED_CORES"] == "1" {
    target.swiftSettings?.append(.unsafeFlags(["-O", "-assert-config", "Debug"], .when(configuration: .debug)))
}

let package = Package(
    name: "haven",
    dependencies: [
        // The command line of every program: help, errors and exit codes as users know them.
        .package(url: "https://github.com/apple/swift-argument-parser.git", exact: "1.8.2"),
        // The agent's log lines.
        .package(url: "https://github.com/apple/swift-log.git", exact: "1.16.2"),
        // Cluster YAML, with the line and column of every value.
        .package(url: "https://github.com/jpsim/Yams.git", exact: "6.2.2"),
        // Asynchronous sockets under the operators' interface.
        .package(url: "https://github.com/swhitty/FlyingFox.git", exact: "0.27.1"),
        // SQLite for what must survive a power loss.
        .package(url: "https://github.com/groue/GRDB.swift.git", exact: "7.10.0"),
    ],
    targets: targets + [.plugin(name: "StampVersion", capability: .buildTool(), path: "packaging/StampVersion")]
)

// libFuzzer brings the main function of this program, so it only exists where that is linked: in `make fuzz`.
if Context.environment["HAVEN_FUZZ"] != nil {
    package.targets += group("Tools", [program("fuzz", ["Fuzzing"])])
}

// Limits a build to these targets and what they need, as `swift build --product` takes only one.
if let chosen = Context.environment["HAVEN_TESTS"]?.split(separator: " ").map(String.init) {
    var (needed, open) = (Set(chosen + ["StampVersion"]), chosen)
    while let name = open.popLast() {
        for case .byNameItem(let other, _) in package.targets.first(where: { $0.name == name })?.dependencies ?? []
        where needed.insert(other).inserted {
            open.append(other)
        }
    }
    package.targets.removeAll { !needed.contains($0.name) }
}
