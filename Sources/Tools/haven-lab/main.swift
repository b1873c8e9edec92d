import ArgumentParser
import Glibc

do {
    var command: any ParsableCommand = try LabCommand.parseAsRoot()
    try command.run()
} catch  where LabCommand.exitCode(for: error) == .validationFailure {
    // Usage errors exit with 2, as in `haven`.
    let message: String = LabCommand.fullMessage(for: error) + "\n"
    _ = write(STDERR_FILENO, message, message.utf8.count)
    exit(2)
} catch {
    LabCommand.exit(withError: error)
}
