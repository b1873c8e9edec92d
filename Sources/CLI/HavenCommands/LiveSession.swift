import AdminAPI
import AdminIO
import Bytes
import ClusterConfig
import FoundationEssentials
import Glibc
import LinuxIO
import Primitives

extension Session {
    /// The agent of this node (`HAVEN_SOCKET` names another socket), this terminal and this machine's files.
    public static var live: Session {
        let path = ProcessInfo.processInfo.environment["HAVEN_SOCKET"] ?? AdminLimits.socketPath
        let client = AdminClient(path: path)
        // Files that are exported through a pipe must stay byte for byte as they are.
        func safe(_ text: String, for descriptor: Int32) -> String {
            isatty(descriptor) == 1
                ? TerminalText.escaped(text.replacing("\r\n", with: "\n"), keepingLines: true) : text
        }
        var session: Session = Session(
            send: { request throws(AdminClientError) in try client.send(request) },
            print: { Swift.print(safe($0, for: STDOUT_FILENO)) },
            printError: { text in
                FileHandleText.standardError.write(safe(text, for: STDERR_FILENO) + "\n")
            },
            readFile: { path throws(CommandFailure) in try readText(path) },
            writeFile: { path, text throws(CommandFailure) in try writeText(path, text) },
            readSecret: { parameter, source throws(CommandFailure) in try fetchSecret(parameter, source) },
            host: .live
        )
        session.terminal = .live
        session.privateOutput = .live
        session.prompt = Prompt.live
        session.sendWithin = { request, seconds throws(AdminClientError) in
            try AdminClient(path: path, timeoutSeconds: seconds).send(request)
        }
        return session
    }

    /// The largest file that is read; a cluster file is refused at less.
    private static let longestFile = 16 * 1024 * 1024

    static func readBytes(_ path: String) throws(CommandFailure) -> [UInt8] {
        let descriptor = path == "-" ? 0 : open(path, O_RDONLY | O_CLOEXEC)
        guard descriptor >= 0 else { throw CommandFailure(.failed, "\(path): \(String(cString: strerror(errno)))") }
        defer { if descriptor != 0 { close(descriptor) } }
        var bytes: [UInt8] = []
        var buffer = [UInt8](repeating: 0, count: 65_536)
        while true {
            let count = read(descriptor, &buffer, buffer.count)
            if count < 0 {
                if errno == EINTR { continue }
                throw CommandFailure(.failed, "\(path): \(String(cString: strerror(errno)))")
            }
            if count == 0 { break }
            bytes += buffer[..<count]
            if bytes.count > longestFile {
                throw CommandFailure(.failed, "\(path): larger than \(longestFile) bytes")
            }
        }
        return bytes
    }

    private static func readText(_ path: String) throws(CommandFailure) -> String {
        let decoded: DecodedText = DecodedText(try readBytes(path))
        if let problem: String = decoded.problem { throw CommandFailure(.failed, "\(path): \(problem)") }
        return decoded.text
    }

    private static func writeText(_ path: String, _ text: String) throws(CommandFailure) {
        do throws(SystemError) {
            let directories = path.indices.filter { path[$0] == "/" && $0 > path.startIndex }
            // The last one is for its owner only; it may hold secrets.
            for end in directories { mkdir(String(path[..<end]), end == directories.last ? 0o700 : 0o755) }
            var information = stat()
            let isThere = stat(path, &information) == 0
            if isThere, information.st_mode & S_IFMT != S_IFREG {
                // A terminal, a pipe or a device is written to, never replaced.
                try Descriptor.open(path, O_WRONLY).writeAll(Array(text.utf8))
            } else {
                // Through a symbolic link, such as /dev/stdout, its target is replaced.
                let target: UnsafeMutablePointer<CChar>? = realpath(path, nil)
                defer { free(target) }
                try DurableFile.replace(
                    target.map { String(cString: $0) } ?? path,
                    content: Array(text.utf8),
                    mode: 0o600
                )
            }
        } catch {
            throw CommandFailure(.failed, "cannot write \(path): \(error)")
        }
    }

    private static func fetchSecret(_ parameter: String, _ source: SecretSource) throws(CommandFailure) -> Secret {
        switch source {
        case .stored: return .masked
        case .file("-") where isatty(0) == 1: return try fetchSecret(parameter, .prompt)
        case .prompt:
            guard let text = getpass("\(parameter): ").map({ String(cString: $0) }) else {
                throw CommandFailure(.usage, "no terminal to prompt for \(parameter); use \(parameter)=@FILE")
            }
            return try secret(text, parameter, "the entered text")
        case .file(let path):
            var information = stat()
            if stat(path, &information) == 0, information.st_mode & 0o077 != 0 {
                throw CommandFailure(
                    .failed,
                    "\(path): accessible to other users; run chmod 600 \(path), and change the secret"
                )
            }
            return try secret(try readText(path), parameter, path == "-" ? "standard input" : path)
        }
    }

    /// The first line; agents read parameters by line.
    private static func secret(_ text: String, _ parameter: String, _ origin: String) throws(CommandFailure) -> Secret {
        let line = text.prefix { !$0.isNewline }
        if line.isEmpty { throw CommandFailure(.failed, "\(origin): the first line, for \(parameter), is empty") }
        if line.first?.isWhitespace == true || line.last?.isWhitespace == true {
            let text: String = "\(parameter) begins or ends with white space, which is kept as a part of it"
            FileHandleText.standardError.write("warning: \(origin): \(text)\n")
        }
        return Secret(String(line))
    }
}

/// Standard error, written whole.
private enum FileHandleText {
    case standardError

    func write(_ text: String) {
        var left = Array(text.utf8)[...]
        while !left.isEmpty {
            let count = left.withUnsafeBytes { Glibc.write(2, $0.baseAddress, $0.count) }
            if count <= 0 { return }
            left = left.dropFirst(count)
        }
    }
}
