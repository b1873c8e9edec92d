import CLinux
import FoundationEssentials
import Glibc
import Primitives

/// Standard output, for commands that use colour or redraw the screen.
public struct Terminal {
    /// Whether it is a terminal that understands escape sequences.
    public let isInteractive: Bool
    /// Whether states are coloured.
    public let usesColour: Bool
    /// Writes at once and unchanged, so the text must have passed `TerminalText.escaped`.
    let write: (String) -> Void
    /// The size of the screen; nil if it is unknown.
    let size: () -> (rows: Int, columns: Int)?
    /// Waits, and returns false if the reader has gone.
    let wait: (Duration) -> Bool

    /// Follows `TERM` and `NO_COLOR` (no-color.org).
    public init(
        isTerminal: Bool,
        environment: [String: String],
        write: @escaping (String) -> Void,
        size: @escaping () -> (rows: Int, columns: Int)?,
        wait: @escaping (Duration) -> Bool
    ) {
        isInteractive = isTerminal && environment["TERM"] != "dumb"
        usesColour = isInteractive && environment["NO_COLOR", default: ""].isEmpty
        self.write = write
        self.size = size
        self.wait = wait
    }

    /// The standard output of this process.
    static var live: Terminal {
        Terminal(
            isTerminal: isatty(STDOUT_FILENO) == 1,
            environment: ProcessInfo.processInfo.environment,
            write: { text in
                Swift.print(text, terminator: "")
                fflush(nil)
            },
            size: {
                var size: winsize = winsize()
                guard ioctl(STDOUT_FILENO, UInt(TIOCGWINSZ), &size) == 0, size.ws_row > 0, size.ws_col > 0 else {
                    return nil
                }
                return (Int(size.ws_row), Int(size.ws_col))
            },
            wait: { time in
                // Without requested events, poll reports only a closed pipe or terminal.
                var output: pollfd = pollfd(fd: STDOUT_FILENO, events: 0, revents: 0)
                return poll(&output, 1, Int32(clamping: time.milliseconds)) <= 0
            }
        )
    }
}

extension Session {
    /// Prints a status with control characters escaped, and in colour on a terminal.
    func printStatus(_ text: String) {
        let safe: String = TerminalText.escaped(text, keepingLines: true)
        guard let terminal, terminal.usesColour else { return print(safe) }
        terminal.write(TerminalText.coloured(safe) + "\n")
    }
}
