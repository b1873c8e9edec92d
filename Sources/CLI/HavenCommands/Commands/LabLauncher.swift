import ArgumentParser
import FoundationEssentials
import Glibc

/// `haven lab`: runs `haven-lab`, which is packaged apart because it injects faults.
struct LabLauncher: AgentCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "lab",
        abstract: "Try Haven on simulated hosts (needs root and the package haven-lab).",
        // `haven-lab` prints its own help.
        helpNames: []
    )

    @Argument(parsing: .captureForPassthrough, help: "A command of haven-lab; haven lab --help lists them.")
    var arguments: [String] = []

    func run(_ session: Session) throws(CommandFailure) {
        let own: String = (try? FileManager.default.destinationOfSymbolicLink(atPath: "/proc/self/exe")) ?? ""
        let program: String = URL(filePath: own).deletingLastPathComponent().appending(path: "haven-lab").path
        // Replacing this process leaves signals, the process ID and the exit code to the lab.
        let vector: [UnsafeMutablePointer<CChar>?] = ([program] + arguments).map { strdup($0) } + [nil]
        defer { for argument in vector { free(argument) } }
        execv(program, vector)
        guard errno == ENOENT else {
            throw CommandFailure(.failed, "cannot run \(program): \(String(cString: strerror(errno)))")
        }
        let remedy: String = "install the package haven-lab, or run make install-lab in the sources"
        throw CommandFailure(.failed, "\(program) is not installed; \(remedy)")
    }
}
