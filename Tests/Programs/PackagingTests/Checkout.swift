import FoundationEssentials
import Processes
import TestSupport

/// What the tests of the packaging scripts need.
extension Checkout {
    static let shipped = [
        "haven", "havend", "haven-guard", "haven-proxy", "fence_haven_ipmi", "fence_haven_redfish", "haven-lab",
    ]

    /// Reached only by a script that hangs; the longest starts several hundred programs, perhaps beside a compiler.
    private static let scriptLimit = Duration.seconds(900)

    /// Runs a script in an empty directory, with the repository in `$root` and the programs in `$programs`.
    static func run(_ script: String) throws -> RunResult {
        let directory = try TemporaryDirectory()
        var call = Invocation("/bin/sh", ["-euc", script])
        call.directory = directory.path
        call.environment = [
            "PATH": Invocation.searchPath, "LC_ALL": "C", "root": root, "programs": BuiltPrograms.directory,
        ]
        return try ChildProcess.run(call, timeout: scriptLimit)
    }
}
