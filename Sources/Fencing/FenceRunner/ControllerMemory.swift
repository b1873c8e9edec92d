internal import CLinux
internal import LinuxIO
internal import Primitives
internal import Supervision

/// The GUIDs of the controllers that were seen, by device, so that another machine's controller at the same address is
/// noticed, also after the agent was started anew.
final class ControllerMemory {
    /// A device, the address that it had then, and who answered there.
    private struct Entry: Equatable {
        let device: String
        let address: Endpoint
        let guid: Random128

        var line: String { "\(device) \(address) \(guid)\n" }
    }

    /// Oldest first.
    private var entries: [Entry]
    /// Writes the file, for a disk that hangs must not keep a fence; nil where nothing is written.
    private let writer: Worker<[UInt8]>?

    /// How many controllers are remembered: more than a cluster has.
    private static let mostEntries = 256
    /// How many versions of the file may wait for the disk; one that is dropped is written with the next change.
    private static let writerLimit = 16
    private static let longestFile = 1 << 16

    /// Reads what a file holds; one that is not there, or lines that are damaged, count as nothing.
    ///
    /// - Parameter path: The file; nil to remember for as long as this lives.
    init(path: String?) {
        guard let path else {
            (entries, writer) = ([], nil)
            return
        }
        let bytes = (try? Descriptor.open(path, O_RDONLY).read(upTo: Self.longestFile)) ?? []
        entries = String(decoding: bytes, as: UTF8.self).split(separator: "\n").compactMap { line in
            let words = line.split(separator: " ").map(String.init)
            guard words.count == 3, let address = Endpoint(words[1]), let guid = Random128(words[2]) else { return nil }
            return Entry(device: words[0], address: address, guid: guid)
        }
        writer = try? Worker(name: "fence-notes", limit: Self.writerLimit) { _ in
            // Without it the controller counts as new after the next start, and is remembered then.
            { try? DurableFile.replace(path, content: $0, mode: 0o600) }
        }
    }

    /// Who answered for a device last; nil where nobody has, or the device has another address since.
    func guid(of device: String, at address: Endpoint) -> Random128? {
        entries.last { $0.device == device && $0.address == address }?.guid
    }

    /// Remembers who answered.
    func note(_ guid: Random128, of device: String, at address: Endpoint) {
        let entry = Entry(device: device, address: address, guid: guid)
        if entries.contains(entry) { return }
        entries = (entries.filter { $0.device != device } + [entry]).suffix(Self.mostEntries)
        _ = writer?.post(Array(entries.map(\.line).joined().utf8))
    }
}
