import CLinux
import LinuxIO
public import LoadBalancerModel

/// An access log file as it was opened once, or the reason why that failed.
///
/// The proxy may not open files, so the agent does, and passes the descriptor.
public final class LogFile: Sendable {
    /// The path and the failure, if any.
    public let offer: LogFileOffer
    /// The descriptor, which this object closes; nil after a failure.
    public let descriptor: Int32?
    private let identity: FileIdentity?

    /// Opens a file for appending, and creates it and its directory if necessary.
    ///
    /// This may block.
    public init(path: String) {
        var facts: stat = stat()
        let result: Int = Self.open(path)
        if result >= 0, fstat(Int32(result), &facts) == 0, Int32(facts.st_mode) & S_IFMT == S_IFREG {
            (offer, descriptor, identity) = (LogFileOffer(path: path), Int32(result), FileIdentity(facts))
            return
        }
        if result >= 0 { _ = haven_close(Int32(result)) }
        let failure: String =
            switch result {
            case 0..., -Int(ENXIO): "it is not a regular file"
            case -Int(ELOOP): "it is a symbolic link; name the file itself"
            default: SystemError(call: "open", code: Int32(-result)).reason
            }
        (offer, descriptor, identity) = (LogFileOffer(path: path, failure: failure), nil, nil)
    }

    deinit { if let descriptor { _ = haven_close(descriptor) } }

    /// Whether the path still leads to this file, which it does not after rotation by renaming.
    ///
    /// This may block.
    public var isCurrent: Bool {
        var facts: stat = stat()
        return lstat(offer.path, &facts) == 0 && FileIdentity(facts) == identity
    }

    /// The paths of the files that listeners log to.
    public static func paths(of listeners: some Sequence<Listener>) -> Set<String> {
        var paths: Set<String> = []
        for target in listeners.flatMap({ $0.accessLog?.targets ?? [] }) {
            if case .file(let path) = target.destination { paths.insert(path) }
        }
        return paths
    }

    private static func open(_ path: String) -> Int {
        // Root opens it, so a link that the owner of the directory has placed must not be followed. With O_APPEND,
        // writing continues at the start after `copytruncate`. O_NONBLOCK keeps a FIFO from blocking the call.
        let flags: Int32 = O_WRONLY | O_APPEND | O_CREAT | O_NOFOLLOW | O_NONBLOCK | O_NOCTTY
        let result: Int = haven_open(path, flags, 0o640)
        guard result == -Int(ENOENT) else { return result }
        for end in path.indices.dropFirst() where path[end] == "/" { _ = haven_mkdir(String(path[..<end]), 0o755) }
        return haven_open(path, flags, 0o640)
    }
}
