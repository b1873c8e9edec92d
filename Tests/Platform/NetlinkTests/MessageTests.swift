import Bytes
import Primitives
import Testing

@testable import Netlink
@testable import ProbeEvidence

/// Bytes as the kernel of a little-endian machine takes them; every line is one structure or attribute.
@Suite(.enabled(if: UInt16(1).littleEndian == 1, "the golden bytes are little-endian"))
struct MessageTests {
    private static func vip(_ text: String, _ prefix: UInt8) throws -> InterfaceAddress {
        InterfaceAddress(try #require(IPAddress(text)), prefix: prefix, link: 7)
    }

    @Test(arguments: [28, 34])
    func `Time exceeded names the host that was asked`(quoted: Int) throws {
        let (address, router) = (try #require(IPAddress("10.0.0.9")), [2, 0, 0, 0, 7, 8] as [UInt8])
        let probe = Probe(kind: .echo, address: address, host: router)
        let sent = try #require(probe.frame(from: IPAddress("10.0.0.1"), [2, 0, 0, 0, 0, 1])).bytes
        var frame = Array(sent.prefix(42) + sent.dropFirst(14).prefix(quoted))
        frame[34] = 11
        let host = quoted == 28 ? [7, 8] : router
        #expect(ProbeAnswer(frame: frame) == ProbeAnswer(kind: .timeExceeded, address: address, host: host))
    }

    @Test
    func `Adding an IPv4 address`() throws {
        // The flags are REQUEST, ACK, EXCL and CREATE.
        let golden = [
            "30000000" + "1400" + "0506" + "2a000000" + "00000000",  // nlmsghdr: 48 bytes, RTM_NEWADDR
            "02" + "18" + "00" + "00" + "07000000",  // ifaddrmsg: AF_INET, /24, no flags, universe, link 7
            "0800" + "0200" + "0a000064",  // IFA_LOCAL
            "0800" + "0100" + "0a000064",  // IFA_ADDRESS
            "0800" + "0400" + "0a0000ff",  // IFA_BROADCAST
        ].joined()
        #expect(Hex.encode(try Self.vip("10.0.0.100", 24).adding(sequence: 42).bytes) == golden)
    }

    @Test
    func `Adding an IPv6 address, without duplicate address detection`() throws {
        let golden = [
            "40000000" + "1400" + "0506" + "01000000" + "00000000",  // nlmsghdr: 64 bytes, RTM_NEWADDR
            "0a" + "40" + "02" + "00" + "07000000",  // ifaddrmsg: AF_INET6, /64, IFA_F_NODAD, link 7
            "1400" + "0200" + "20010db8000000000000000000000064",  // IFA_LOCAL
            "1400" + "0100" + "20010db8000000000000000000000064",  // IFA_ADDRESS
        ].joined()
        #expect(Hex.encode(try Self.vip("2001:db8::64", 64).adding(sequence: 1).bytes) == golden)
    }

    @Test
    func `Asking who else has an address changes nobody's tables`() throws {
        let golden = [
            "ffffffffffff" + "020000000001" + "0806",  // to everybody, from us, ARP
            "0001" + "0800" + "06" + "04" + "0001",  // Ethernet, IPv4, request
            "020000000001" + "00000000",  // the sender has no address
            "000000000000" + "0a000064",  // the target
            String(repeating: "00", count: 18),
        ].joined()
        let address = try #require(IPAddress("10.0.0.100"))
        let probe = Probe(kind: .anonymousRequest, address: address, host: Probe.broadcast)
        #expect(Hex.encode(try #require(probe.frame(from: IPAddress("10.0.0.1"), [2, 0, 0, 0, 0, 1])).bytes) == golden)
    }

    @Test(arguments: [("10.0.0.100", "10.0.0.1", 42), ("2001:db8::100", "2001:db8::1", 78)])
    func `An announcement is an answer, unlike a probe or a short frame`(text: String, own: String, size: Int) throws {
        let address = try #require(IPAddress(text))
        let mine: [UInt8] = [2, 0, 0, 0, 0, 1]
        for frame in Announcement.frames(for: address, hardwareAddress: mine) {
            #expect(ProbeAnswer(frame: frame.bytes) == ProbeAnswer(kind: .announcement, address: address, host: mine))
            for length in 0..<size { #expect(ProbeAnswer(frame: Array(frame.bytes.prefix(length))) == nil) }
        }
        for kind in [Probe.Kind.echo, .request, .anonymousRequest] {
            let frame = Probe(kind: kind, address: address, host: Probe.broadcast).frame(from: IPAddress(own), mine)
            #expect(ProbeAnswer(frame: try #require(frame).bytes) == nil)
        }
    }

    @Test
    func `Removing an IPv4 address`() throws {
        let golden = [
            "28000000" + "1500" + "0500" + "02000000" + "00000000",  // nlmsghdr: 40 bytes, RTM_DELADDR, REQUEST|ACK
            "02" + "20" + "00" + "00" + "07000000",  // ifaddrmsg: AF_INET, /32
            "0800" + "0200" + "0a000064",  // IFA_LOCAL
            "0800" + "0100" + "0a000064",  // IFA_ADDRESS
        ].joined()
        #expect(Hex.encode(try Self.vip("10.0.0.100", 32).removing(sequence: 2).bytes) == golden)
    }

    @Test
    func `Listing links and addresses`() {
        let links = [
            "20000000" + "1200" + "0103" + "03000000" + "00000000",  // nlmsghdr: 32 bytes, RTM_GETLINK, REQUEST|DUMP
            "00000000" + "00000000" + "00000000" + "00000000",  // ifinfomsg: everything
        ].joined()
        #expect(Hex.encode(Link.listing(sequence: 3).bytes) == links)
        let addresses = [
            "18000000" + "1600" + "0103" + "04000000" + "00000000",  // nlmsghdr: 24 bytes, RTM_GETADDR, REQUEST|DUMP
            "00000000" + "00000000",  // ifaddrmsg: everything
        ].joined()
        #expect(Hex.encode(InterfaceAddress.listing(sequence: 4).bytes) == addresses)
    }

    @Test
    func `Reads a link and an address as the kernel tells them`() throws {
        let link = [
            "0000" + "0100" + "02000000" + "43100100" + "00000000",  // ifinfomsg: Ethernet, link 2, up and with carrier
            "0900" + "0300" + "6574683000" + "000000",  // IFLA_IFNAME eth0
            "0a00" + "0100" + "0242ac110002" + "0000",  // IFLA_ADDRESS
            "0800" + "0400" + "dc050000",  // IFLA_MTU 1500
        ].joined()
        let linkBytes = try #require(Hex.decode(link))
        let parsed = try #require(Link(parsing: linkBytes[...]))
        #expect(parsed.name == "eth0")
        #expect(parsed.index == 2)
        #expect(parsed.mtu == 1500)
        #expect(parsed.isUp && parsed.hasCarrier && parsed.isEthernet && !parsed.isLoopback)
        #expect(Hex.encode(parsed.hardwareAddress) == "0242ac110002")
        let address = [
            "02" + "18" + "80" + "00" + "02000000",  // ifaddrmsg: AF_INET, /24, permanent, link 2
            "0800" + "0100" + "0a000001",  // IFA_ADDRESS: the other end of a point-to-point link
            "0800" + "0200" + "0a000005",  // IFA_LOCAL
        ].joined()
        let addressBytes = try #require(Hex.decode(address))
        let own = try #require(InterfaceAddress(parsing: addressBytes[...]))
        #expect("\(own)" == "10.0.0.5/24")
        #expect(own.link == 2)
    }

    @Test
    func `Cut and random answers never trap`() {
        var generator = SeededGenerator(seed: 21)
        for _ in 0..<20_000 {
            let count = Int.random(in: 0...120, using: &generator)
            var bytes = (0..<count).map { _ in UInt8.random(in: 0...255, using: &generator) }
            if count > 4 { bytes.replaceSubrange(0..<4, with: [UInt8(count), 0, 0, 0]) }
            for answer in NetlinkAnswer.split(bytes[...]) { _ = InterfaceAddress(parsing: answer.body) }
            _ = Link(parsing: bytes[...])
            _ = InterfaceAddress(parsing: bytes[...])
        }
    }
}

@Suite
struct AnnouncementTests {
    private static let hardware: [UInt8] = [0x02, 0x42, 0xAC, 0x11, 0x00, 0x02]

    @Test
    func `An IPv4 address is announced by an ARP request and an ARP reply, both broadcast`() throws {
        let frames = Announcement.frames(for: try #require(IPAddress("10.0.0.100")), hardwareAddress: Self.hardware)
        let padding = String(repeating: "00", count: 18)
        let request = [
            "ffffffffffff" + "0242ac110002" + "0806",  // Ethernet: broadcast, from us, ARP
            "0001" + "0800" + "06" + "04" + "0001",  // Ethernet, IPv4, request
            "0242ac110002" + "0a000064",  // sender: us, the virtual IP
            "000000000000" + "0a000064",  // target: nobody, the virtual IP
        ].joined()
        let reply = [
            "ffffffffffff" + "0242ac110002" + "0806",  // Ethernet: broadcast, from us, ARP
            "0001" + "0800" + "06" + "04" + "0002",  // Ethernet, IPv4, reply
            "0242ac110002" + "0a000064",  // sender: us, the virtual IP
            "ffffffffffff" + "0a000064",  // target: all, the virtual IP
        ].joined()
        #expect(frames.map { Hex.encode($0.bytes) } == [request + padding, reply + padding])
    }

    @Test
    func `An IPv6 address is announced by a neighbour advertisement to all nodes with the override flag`() throws {
        let frames = Announcement.frames(for: try #require(IPAddress("2001:db8::64")), hardwareAddress: Self.hardware)
        let golden = [
            "333300000001" + "0242ac110002" + "86dd",  // Ethernet: multicast of ff02::1, from us, IPv6
            "60000000" + "0020" + "3a" + "ff",  // IPv6: 32 bytes of ICMPv6, hop limit 255
            "20010db8000000000000000000000064",  // from the virtual IP
            "ff020000000000000000000000000001",  // to all nodes
            "88" + "00" + "4c10" + "20000000",  // neighbour advertisement, checksum, override
            "20010db8000000000000000000000064",  // target
            "02" + "01" + "0242ac110002",  // option: our hardware address
        ].joined()
        #expect(frames.map { Hex.encode($0.bytes) } == [golden])
    }
}
