import CLinux
import ClusterModel
import FenceProtocol
import LinuxIO
import Primitives
import SimulatedBMC
import SimulatedRedfish
import Testing

@testable import FenceRunner

/// Hears every packet that this machine's network carries.
private final class PacketCapture {
    private let socket: Descriptor

    /// Nil without the right to listen.
    init?() {
        // ETH_P_ALL, in network byte order; SOCK_DGRAM leaves the link's own header away.
        let all = Int32(UInt16(3).bigEndian)
        let number = haven_socket(AF_PACKET, Int32(SOCK_DGRAM.rawValue | SOCK_NONBLOCK.rawValue), all)
        guard number >= 0 else { return nil }
        socket = Descriptor(owning: Int32(number))
        var room: Int32 = 16 << 20
        setsockopt(Int32(number), SOL_SOCKET, SO_RCVBUFFORCE, &room, socklen_t(MemoryLayout<Int32>.size))
    }

    /// What came since it was asked last.
    func packets() -> [[UInt8]] {
        var result: [[UInt8]] = []
        while let packet = try? socket.read(upTo: 1 << 16), !packet.isEmpty { result.append(packet) }
        return result
    }

    /// The payload of a UDP datagram over IPv4 to that port; nil for anything else.
    static func datagram(_ packet: [UInt8], to port: UInt16) -> [UInt8]? {
        guard let first = packet.first, first >> 4 == 4, packet.count > 28, packet[9] == 17 else { return nil }
        let start = Int(first & 15) * 4
        guard packet.count >= start + 8, packet[start + 2] == port >> 8, packet[start + 3] == port & 255 else {
            return nil
        }
        return Array(packet[(start + 8)...])
    }
}

@Suite(
    .enabled(if: PacketCapture() != nil, "needs the right to hear packets (root)"),
    .enabled(if: AgentProgram.areBuilt, AgentProgram.condition),
    .timeLimit(.minutes(2))
)
struct CaptureTests {
    private static let password = "Caught-1f-s33n"

    /// Encrypted commands are known from the controller, which heard exactly the datagrams that left.
    @Test(arguments: [Set<Fault>(), [.drops(.rakp1, 1), .busy(2)], [.comesBack(.milliseconds(500))], [.downgrades]])
    func `No suite but 3 and 17, no password and no power cycle leaves over IPMI`(faults: Set<Fault>) async throws {
        var controller = SimulatedBMC(faults: faults)
        controller.users = ["fence": Self.password]
        let server = try SimulatedBMCServer(controller, at: #require(IPAddress("127.0.0.1")))
        let port = try #require(server.endpoint?.port)
        let capture = try #require(PacketCapture())
        let lines = ["ip=127.0.0.1", "ipport=\(port)", "username=fence", "password=\(Self.password)"]
        for action in ["monitor", "reboot", "diag"] { _ = try AgentProgram.run(lines + ["action=\(action)"]) }
        let device = FenceDevice(
            name: "bmc",
            agent: NativeAgent.ipmi.rawValue,
            parameters: ["ip": "127.0.0.1", "ipport": "\(port)", "username": "fence"],
            secrets: ["password": Secret(Self.password)],
            targets: ["n1": ""]
        )
        _ = await (try Stand(searchPath: [])).fence([device], powersOn: true)
        // What was heard by now had left before.
        let (heard, carriedOut) = server.withController { (Set($0.heard), $0.carriedOut) }
        let packets = capture.packets()
        #expect(packets.allSatisfy { !$0.contains(Self.password.utf8) })
        let left = packets.compactMap { PacketCapture.datagram($0, to: port) }
        #expect(heard.isSubset(of: left) && heard.count >= 4)
        for offer in left where offer.count > 44 && offer[4] == 6 && offer[5] == 0x10 {
            #expect([[3, 4, 1], [1, 1, 1]].contains([offer[28], offer[36], offer[44]]))
        }
        // Off, on and the interrupt; 2 would be a cycle, and 3 a reset.
        #expect(carriedOut.allSatisfy { [[2, 0], [2, 1], [2, 4]].contains($0) }, "\(carriedOut)")
    }

    @Test
    func `No password leaves over Redfish but encrypted, and none to a stranger`() throws {
        let stand = try ServiceStand()
        let capture = try #require(PacketCapture())
        let credentials = ["s3cret", "ZmVuY2U6czNjcmV0"]
        for trust in [["ssl_ca_file": stand.authority], [:], ["ssl_insecure": "1"]] {
            _ = try stand.perform(.reboot, trust)
        }
        let packets = capture.packets()
        #expect(packets.count > 20)
        for text in credentials { #expect(packets.allSatisfy { !$0.contains(text.utf8) }) }
        #expect(stand.carriedOut == ["1 ForceOff", "1 On", "1 ForceOff", "1 On"])
    }
}
