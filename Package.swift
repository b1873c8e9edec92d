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

/// A target that decides or parses: no clock, no system call, no Foundation (TidyTests checks it).
func pure(_ name: String, _ dependencies: [Target.Dependency] = []) -> Target {
    .target(
        name: name,
        dependencies: dependencies,
        swiftSettings: shared + [.strictMemorySafety(), .enableExperimentalFeature("Lifetimes")]
    )
}

/// A target that acts: system calls, processes, sockets, files.
func shell(_ name: String, _ dependencies: [Target.Dependency] = []) -> Target {
    .target(name: name, dependencies: dependencies, swiftSettings: shared)
}

/// `exclude` names folders of data that the tests read where they stand.
func tests(_ name: String, _ dependencies: [Target.Dependency], exclude: [String] = []) -> Target {
    .testTarget(name: name, dependencies: dependencies, exclude: exclude, swiftSettings: shared)
}

let argumentParser: Target.Dependency = .product(name: "ArgumentParser", package: "swift-argument-parser")
let logging: Target.Dependency = .product(name: "Logging", package: "swift-log")

let package = Package(
    name: "haven",
    dependencies: [
        // The command line of every program: help, errors and exit codes as users know them.
        .package(url: "https://github.com/apple/swift-argument-parser.git", from: "1.8.2"),
        // The agent's log lines.
        .package(url: "https://github.com/apple/swift-log.git", from: "1.16.2"),
        // Cluster YAML, with the line and column of every value.
        .package(url: "https://github.com/jpsim/Yams.git", from: "6.2.2"),
        // Asynchronous sockets under the operators' interface.
        .package(url: "https://github.com/swhitty/FlyingFox.git", from: "0.27.1"),
        // SQLite for what must survive a power loss.
        .package(url: "https://github.com/groue/GRDB.swift.git", from: "7.10.0"),
    ],
    targets: [
        // C shims: system calls that Swift cannot reach or that must inline.
        .target(name: "CLinux"),
        // libssl under the proxy's connections: forms that Swift cannot reach, and the callbacks of handshakes.
        .target(name: "CTLS"),
        .systemLibrary(name: "COpenSSL", pkgConfig: "libcrypto", providers: [.apt(["libssl-dev"])]),

        // What --version prints; the plugin writes version and commit before every build.
        .target(name: "BuildVersion", swiftSettings: shared, plugins: ["StampVersion"]),
        .plugin(name: "StampVersion", capability: .buildTool(), path: "packaging/StampVersion"),
        // The oldest system that Haven works on.
        pure("Prerequisites"),

        // Nouns and bytes.
        pure("Bytes"),
        // Documents of agents and of other clusters.
        pure("XML"),
        pure("ClusterModel"),

        // Platform: know system calls, know no cluster.
        shell("LinuxIO", ["CLinux", "ClusterModel"]),
        shell("Cryptography", ["COpenSSL"]),
        // LinuxIO for files that are written whole or not at all.
        shell("Store", ["Bytes", "CLinux", "LinuxIO", .product(name: "GRDB", package: "GRDB.swift")]),
        // LinuxIO for descriptors and errors.
        shell("Netlink", ["CLinux", "LinuxIO", "ClusterModel"]),
        shell("Processes", ["CLinux", "LinuxIO", "ClusterModel"]),
        shell("Supervision", ["CLinux", "ClusterModel", "LinuxIO", "Processes"]),

        // Pure: decide and parse. Recovery asks Placement for the wanted state.
        pure("Consensus", ["Bytes", "ClusterModel"]),
        pure("Placement", ["ClusterModel"]),
        pure("Recovery", ["ClusterModel", "Placement"]),
        // A Pacemaker cluster's configuration and status, as Placement understands them.
        pure("PacemakerCIB", ["ClusterModel", "Placement", "XML"]),
        // One node's cores, wired: the value that production and simulation both run.
        pure("NodeCore", ["ClusterModel", "Consensus", "Placement", "Recovery"]),
        // Traffic between agents: the core decides, SealedTransport seals.
        pure("TransportCore", ["Bytes", "ClusterModel"]),
        pure("AgentAPI", ["ClusterModel", "XML"]),
        // What may veto that one of two nodes goes on alone: when it is asked, and what an answer is.
        pure("Arbiter", ["Bytes", "ClusterModel"]),
        // A management controller's session (IPMI 2.0) and how it powers a machine off, verified.
        pure("RMCPPlus", ["AgentAPI", "Bytes", "ClusterModel"]),
        pure("HTTP1"),
        // What a Redfish service is asked, and when a machine is proven off by its answers; they come over HTTP.
        pure("Redfish", ["AgentAPI", "ClusterModel", "HTTP1"]),
        // What proxies tell each other of a connection's client.
        pure("ProxyProtocol", ["Bytes", "ClusterModel"]),
        pure("Balancing", ["Bytes", "ClusterModel"]),
        pure("ClusterConfig", ["Bytes", "ClusterModel", .product(name: "Yams", package: "Yams")]),

        // Shells: do.
        shell(
            "ResourceRunner",
            ["CLinux", "ClusterModel", "LinuxIO", "Netlink", "Processes", "AgentAPI", "Supervision", "Recovery"]
        ),
        shell(
            "FenceRunner",
            [
                "AgentAPI", "Bytes", "CLinux", "CTLS", "ClusterModel", "Cryptography", "LinuxIO", "Processes",
                "RMCPPlus", "Redfish", "Supervision",
            ]
        ),
        shell(
            "FenceCommands",
            ["AgentAPI", "BuildVersion", "CLinux", "ClusterModel", "FenceRunner", "LinuxIO", "Processes"]
        ),
        shell("ProxyControl", ["Balancing", "ClusterModel", "LinuxIO", "CLinux"]),
        shell(
            "Proxy",
            [
                "Balancing", "Bytes", "HTTP1", "ProxyProtocol", "ProxyControl", "ClusterModel", "LinuxIO", "CLinux",
                "CTLS",
            ]
        ),
        // Ends what a lease covered when the agent cannot.
        shell("Guard", ["CLinux", "ClusterModel", "LinuxIO", "Netlink", "Processes"]),
        shell("AdminAPI", ["ClusterModel", "Placement", .product(name: "FlyingSocks", package: "FlyingFox")]),
        shell("SealedTransport", ["TransportCore", "Cryptography", "Bytes", "ClusterModel"]),
        shell(
            "ClusterSetup",
            [
                "Bytes", "CLinux", "ClusterModel", "Cryptography", "LinuxIO", "Netlink", "Processes", "SealedTransport",
                "Store", "TransportCore",
            ]
        ),
        shell("Lab", ["Processes", "CLinux", "LinuxIO", "ClusterModel"]),
        // The lab's guided tour: clients, faults, measurements.
        shell("Tour", ["AdminAPI", "CLinux", "ClusterModel", "Lab", "LinuxIO", "Processes"]),
        shell(
            "ClusterAgent",
            [
                "AdminAPI", "AgentAPI", "Arbiter", "Balancing", "Bytes", "CLinux", "ClusterModel", "ClusterSetup",
                "Consensus", "Cryptography", "FenceRunner", "Guard", "LinuxIO", "NodeCore", "Placement", "Processes",
                "ProxyControl",
                "Recovery", "ResourceRunner", "SealedTransport", "Store", "TransportCore", logging,
            ]
        ),
        shell(
            "HavenCommands",
            [
                "AdminAPI", "Balancing", "CLinux", "CTLS", "ClusterConfig", "ClusterModel", "ClusterSetup", "Lab",
                "LinuxIO", "PacemakerCIB", "Placement", "Processes", "Tour", "BuildVersion", argumentParser,
            ]
        ),

        // Programs: wiring, arguments, exit codes.
        .executableTarget(name: "haven", dependencies: ["HavenCommands", argumentParser], swiftSettings: shared),
        .executableTarget(
            name: "havend",
            dependencies: [
                "BuildVersion", "ClusterAgent", "ClusterModel", "ClusterSetup", "LinuxIO", "Prerequisites", "Processes",
                argumentParser, logging,
            ],
            swiftSettings: shared
        ),
        .executableTarget(
            name: "haven-proxy",
            dependencies: ["BuildVersion", "Proxy", "ProxyControl", "LinuxIO", "CLinux"],
            swiftSettings: shared
        ),
        .executableTarget(
            name: "haven-guard",
            dependencies: ["BuildVersion", "Guard", "LinuxIO", "Processes", "CLinux"],
            swiftSettings: shared
        ),
        // Our clients of management controllers as fence agents, for Pacemaker too.
        .executableTarget(
            name: "fence_haven_ipmi",
            dependencies: ["CLinux", "FenceCommands", "FenceRunner"],
            swiftSettings: shared
        ),
        .executableTarget(
            name: "fence_haven_redfish",
            dependencies: ["CLinux", "FenceCommands", "FenceRunner"],
            swiftSettings: shared
        ),
        // Development only.
        .executableTarget(name: "manpages", dependencies: [argumentParser], swiftSettings: shared),
        pure("Simulation", ["Bytes", "ClusterModel", "Consensus", "NodeCore", "Recovery", "TransportCore"]),
        .executableTarget(
            name: "simulate",
            dependencies: ["Simulation", argumentParser],
            swiftSettings: shared
        ),
        .executableTarget(
            name: "bench",
            dependencies: [
                "AdminAPI", "Bytes", "CLinux", "CTLS", "ClusterModel", "ClusterSetup", "LinuxIO", "Processes",
                "ProxyControl", "Store",
            ],
            swiftSettings: shared
        ),
        // Small clusters with all that a scheduler looks at, and what happens to them.
        pure("RandomClusters", ["ClusterModel", "PacemakerCIB", "Placement"]),
        // Haven's scheduler beside Pacemaker's: what runs where, and how long that takes to decide.
        .executableTarget(
            name: "oracle",
            dependencies: ["ClusterModel", "PacemakerCIB", "Placement", "RandomClusters", "XML", argumentParser],
            swiftSettings: shared
        ),

        // A management controller with faults to choose, for tests and measurements.
        shell("SimulatedBMC", ["ClusterModel", "Cryptography", "LinuxIO", "Supervision"]),
        // A Redfish service with faults to choose, for tests.
        shell("SimulatedRedfish", ["CLinux", "CTLS", "ClusterModel", "LinuxIO", "Supervision"]),
        // What strangers' bytes must never break; the tests and `make fuzz` examine the same.
        shell(
            "Fuzzing",
            [
                "AgentAPI", "Balancing", "ClusterModel", "HTTP1", "ProxyControl", "ProxyProtocol", "RMCPPlus",
                "Redfish",
            ]
        ),

        // The house rules; they read sources and import nothing.
        tests("TidyTests", []),
        tests("PackagingTests", ["ClusterModel", "LinuxIO", "Prerequisites", "Processes"]),
        tests("BytesTests", ["Bytes"]),
        tests("ClusterModelTests", ["ClusterModel"]),
        tests("LinuxIOTests", ["LinuxIO", "CLinux"]),
        tests("TransportCoreTests", ["TransportCore", "Bytes", "ClusterModel"]),
        tests("SealedTransportTests", ["SealedTransport", "TransportCore", "Cryptography", "Bytes", "ClusterModel"]),
        tests("NetlinkTests", ["Netlink", "Bytes", "CLinux", "LinuxIO", "ClusterModel"]),
        tests("CryptographyTests", ["Cryptography", "Bytes"]),
        tests("StoreTests", ["Store", "CLinux", "LinuxIO"]),
        tests("LabTests", ["Lab", "Processes", "LinuxIO", "ClusterModel"]),
        tests("TourTests", ["AdminAPI", "ClusterModel", "Tour"]),
        // The house rules; reads all sources and imports none.
        tests("ProcessesTests", ["Processes", "LinuxIO", "CLinux", "ClusterModel"]),
        tests("ConsensusTests", ["Bytes", "ClusterModel", "Consensus"]),
        tests("SimulationTests", ["ClusterModel", "Consensus", "NodeCore", "Recovery", "Simulation"]),
        tests("PlacementTests", ["ClusterModel", "Placement"]),
        tests(
            "PacemakerCIBTests",
            ["ClusterConfig", "ClusterModel", "PacemakerCIB", "Placement", "RandomClusters"],
            exclude: ["Oracle"]
        ),
        tests("RecoveryTests", ["ClusterModel", "Placement", "Recovery"], exclude: ["Golden"]),
        tests("AgentAPITests", ["AgentAPI", "ClusterModel"]),
        tests(
            "ResourceRunnerTests",
            [
                "ResourceRunner", "AgentAPI", "ClusterModel", "LinuxIO", "Netlink", "Processes", "Recovery",
                "Supervision", "CLinux",
            ]
        ),
        tests("GuardTests", ["Guard", "ClusterModel", "LinuxIO", "Processes", "CLinux"]),
        tests(
            "FenceRunnerTests",
            [
                "FenceRunner", "AgentAPI", "ClusterModel", "LinuxIO", "Processes", "CLinux", "RMCPPlus", "Redfish",
                "SimulatedBMC", "SimulatedRedfish", "Supervision",
            ]
        ),
        tests(
            "RMCPPlusTests",
            ["RMCPPlus", "AgentAPI", "Bytes", "ClusterModel", "Cryptography", "SimulatedBMC"],
            exclude: ["Vectors"]
        ),
        tests("ArbiterTests", ["Arbiter", "Bytes", "ClusterModel"]),
        tests("HTTP1Tests", ["HTTP1"]),
        tests("RedfishTests", ["Redfish", "AgentAPI", "ClusterModel", "SimulatedRedfish"], exclude: ["Replies"]),
        tests("FuzzingTests", ["Fuzzing"], exclude: ["Corpus"]),
        tests("ProxyProtocolTests", ["ProxyProtocol", "Bytes", "ClusterModel"]),
        tests("BalancingTests", ["Balancing", "Bytes", "ClusterModel"]),
        tests(
            "ProxyTests",
            [
                "Proxy", "Balancing", "ProxyControl", "HTTP1", "ClusterModel", "LinuxIO", "CLinux", "CTLS", "Processes",
            ]
        ),
        tests("ClusterConfigTests", ["ClusterConfig", "ClusterModel"]),
        tests("AdminAPITests", ["AdminAPI", "ClusterModel", "Placement"]),
        tests(
            "ClusterAgentTests",
            [
                "ClusterAgent", "AdminAPI", "AgentAPI", "Arbiter", "Bytes", "ClusterModel", "Consensus", "Cryptography",
                "NodeCore", "LinuxIO", "Placement", "Processes", "ProxyControl", "Store", "TransportCore", "CLinux",
                logging,
            ]
        ),
        tests("HavenCommandsTests", ["HavenCommands", "AdminAPI", "ClusterConfig", "ClusterModel", "Placement"]),
        // The programs themselves, on the hosts of a lab; needs root.
        tests("IntegrationTests", ["Lab", "Tour", "AdminAPI", "ClusterModel", "LinuxIO", "Processes"]),
    ]
)

// libFuzzer brings the main function of this program, so it only exists where that is linked: in `make fuzz`.
if Context.environment["HAVEN_FUZZ"] != nil {
    package.targets.append(
        .executableTarget(name: "fuzz", dependencies: ["Fuzzing"], swiftSettings: shared)
    )
}

// `make chaos` builds what these targets need, and nothing else.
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
