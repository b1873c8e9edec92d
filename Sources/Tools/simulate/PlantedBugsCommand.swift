import ArgumentParser
import FaultInjection
import Simulation
import Synchronization

/// Looks for every planted mistake.
struct PlantedBugsCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "planted-bugs",
        abstract: "Breaks the cores in every known way, one by one; ends with 1 unless each is noticed."
    )

    @Option(help: "Only those whose names hold this.")
    var only: String?

    func run() throws {
        try requirePlantedBugs()
        let bugs = PlantedBug.all.filter { only.map($0.name.contains) ?? true }
        guard !bugs.isEmpty else { throw ValidationError("no planted bug is called so") }
        let caught = Mutex(0)
        Workers.forEach(0...UInt64(bugs.count - 1)) { number in
            let bug = bugs[Int(number)]
            switch bug.search() {
            case .caught(let seed, let reason):
                // A seed that fails by itself would pass for a catch.
                if let failure = Set([1, seed]).compactMap({ bug.run($0, isPlanted: false) }).first {
                    say("UNPROVEN \(bug.name): its seeds fail without it: \(failure.reason)")
                    return true
                }
                caught.withLock { $0 += 1 }
                say("caught   \(bug.name), by seed \(seed) of \(bug.seeds): \(reason)")
            case .mistaken(let seed, let reason):
                say("MISTAKEN \(bug.name): seed \(seed) breaks another rule: \(reason)")
            case .missed: say("MISSED   \(bug.name), in \(bug.seeds) seeds")
            }
            return true
        }
        let count = caught.withLock { $0 }
        say("caught \(count)/\(bugs.count)")
        if count < bugs.count { throw ExitCode(1) }
    }
}

/// Fails in a build without planted bugs, where switching one on would trap.
func requirePlantedBugs() throws {
    guard Planted.isCompiledIn else {
        throw ValidationError(
            "this build has no planted bugs; run `make simulator` and use .build-simulate/release/simulate, "
                + "or use a debug build"
        )
    }
}
