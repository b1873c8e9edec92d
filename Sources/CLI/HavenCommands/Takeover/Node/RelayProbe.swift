import CLinux
import ClusterModel
import Glibc
import ImportReport
import LinuxIO
import Primitives

/// Asks a mail relay whether it would accept an alert's mail from this node, and sends none.
enum RelayProbe {
    private static let longestReply: Int = 16_384
    private static let longestQuote: Int = 200

    /// Why it would not; nil if it would.
    static func refusal(of alert: Alert, from node: NodeName, _ host: HostAccess) -> String? {
        let options: [String: String] = alert.settings.options
        guard let server: String = options[MailAlert.serverKey] else { return nil }
        let colon: String.Index? = server.hasSuffix("]") ? nil : server.lastIndex(of: ":")
        let name: String = server[..<(colon ?? server.endIndex)].filter { !"[]".contains($0) }
        let port: UInt16 = colon.flatMap { UInt16(server[$0...].dropFirst()) } ?? 25
        guard let address: IPAddress = IPAddress(name) ?? host.resolve(name) else { return "cannot resolve \(name)" }
        let (sender, helo): (String, String) = MailAlert.identity(options, on: node)
        let commands: [String] =
            ["EHLO \(helo)", "MAIL FROM:<\(sender)>"] + alert.recipients.compactMap(\.value).map { "RCPT TO:<\($0)>" }
        let deadline: Instant = Clock.monotonic() + TakeoverLimits.relay
        do {
            let socket: Descriptor = try StreamSocket.connect(to: Endpoint(address: address, port: port))
            defer { write("QUIT", to: socket.number) }
            for command in [""] + commands {
                if !command.isEmpty { write(command, to: socket.number) }
                guard let line: String = try reply(on: socket, until: deadline) else {
                    return "\(server) does not respond"
                }
                if line.hasPrefix("2") { continue }
                let quote: String = ImportFinding.printable(String(line.prefix(longestQuote)))
                return "\(server) refuses \(command.isEmpty ? "the connection" : command): \(quote)"
            }
            return nil
        } catch {
            return "cannot reach \(server): \(error)"
        }
    }

    /// A failure shows as a missing reply; a closed connection must not raise SIGPIPE.
    private static func write(_ command: String, to socket: Int32) {
        let line: [UInt8] = Array("\(command)\r\n".utf8)
        send(socket, line, line.count, Int32(MSG_NOSIGNAL))
    }

    /// The last line of a reply; nil if it is late, too long or cut off.
    private static func reply(on socket: borrowing Descriptor, until deadline: Instant) throws -> String? {
        var bytes: [UInt8] = []
        var waiting: pollfd = pollfd(fd: socket.number, events: Int16(POLLIN), revents: 0)
        while bytes.count < longestReply, Clock.monotonic() < deadline,
            poll(&waiting, 1, Int32(max(0, (deadline - Clock.monotonic()).milliseconds))) > 0
        {
            let part: [UInt8] = try socket.read(upTo: longestReply)
            if part.isEmpty { return nil }
            bytes += part
            let last: Substring? = String(decoding: bytes, as: UTF8.self).split(whereSeparator: \.isNewline).last
            if bytes.last == 0x0A, let last, last.dropFirst(3).first != "-" { return String(last) }
        }
        return nil
    }
}
