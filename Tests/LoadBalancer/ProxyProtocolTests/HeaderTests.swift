import Bytes
import LoadBalancerModel
import Primitives
import ProxyProtocol
import Testing

/// What a header says, in a line that can be compared.
private func told(_ header: ProxyHeader) -> String {
    func text(_ end: ProxyEnd) -> String {
        let bytes = (0..<(header.family == .v4 ? 4 : 16)).map { end.address[$0] }
        let address = IPAddress(bytes: bytes).map { "\($0)" } ?? "?"
        return "\(address) \(end.port)"
    }
    return header.family == .own ? "own" : "\(text(header.source)) > \(text(header.destination))"
}

private func read(_ bytes: [UInt8]) -> (ProxyHeader, ProxyHeader.Progress) {
    var header = ProxyHeader()
    let progress = header.read(bytes.span)
    return (header, progress)
}

/// Whole headers with what they say; those of peers were taken off the wire.
private let whole: [(bytes: [UInt8], says: String)] = {
    func hex(_ text: String) -> [UInt8] { Hex.decode(text.filter { $0 != " " }) ?? [] }
    let signature = "0d0a0d0a000d0a515549540a"
    return [
        // The example of the specification.
        (
            Array("PROXY TCP4 192.168.0.1 192.168.0.11 56324 443\r\n".utf8),
            "192.168.0.1 56324 > 192.168.0.11 443"
        ),
        (Array("PROXY TCP6 2001:db8::1 ::1 1 65535\r\n".utf8), "2001:db8::1 1 > ::1 65535"),
        (Array("PROXY TCP6 ::ffff:10.0.0.1 1:2:3:4:5:6:7:8 0 1\r\n".utf8), "::ffff:a00:1 0 > 1:2:3:4:5:6:7:8 1"),
        (Array("PROXY UNKNOWN\r\n".utf8), "own"),
        (Array("PROXY UNKNOWN ffff::1 anything at all\r\n".utf8), "own"),
        // PROXY, TCP over IPv4, 12 bytes: 10.1.2.3:4660 to 10.0.0.1:80.
        (hex(signature + "21 11 000c 0a010203 0a000001 1234 0050"), "10.1.2.3 4660 > 10.0.0.1 80"),
        // PROXY, TCP over IPv6, 36 bytes.
        (
            hex(signature + "21 21 0024 20010db8000000000000000000000001 00000000000000000000000000000001 0001 ffff"),
            "2001:db8::1 1 > ::1 65535"
        ),
        // LOCAL, as health checks have it; with addresses that do not count, too.
        (hex(signature + "20 00 0000"), "own"),
        (hex(signature + "20 11 000c 0a010203 0a000001 1234 0050"), "own"),
        // PROXY of no family, with bytes to skip; UDP; and a Unix socket.
        (hex(signature + "21 00 0003 aabbcc"), "own"),
        (hex(signature + "21 12 000c 0a010203 0a000001 1234 0050"), "own"),
        (hex(signature + "21 31 00d8") + [UInt8](repeating: 0x61, count: 216), "own"),
        // Further fields: an authority, padding, and a type of the future.
        (
            hex(signature + "21 11 001e 0a010203 0a000001 1234 0050 02 0006 612e74657374 04 0000 ff 0003 010203"),
            "10.1.2.3 4660 > 10.0.0.1 80"
        ),
        (checked, "10.1.2.3 4660 > 10.0.0.1 80"),
    ]
}()

/// With a field in front of the checksum, and one behind it.
private let checked: [UInt8] = {
    let start = "0d0a0d0a000d0a515549540a 21 11 001a 0a010203 0a000001 1234 0050 01 0002 6832"
    var bytes = Hex.decode((start + "03 0004 00000000 04 0000".filter { $0 != " " }).filter { $0 != " " }) ?? []
    // Lengths: 12 of addresses, 5 of the first field, 7 of the checksum's, 3 of padding.
    bytes[15] = UInt8(bytes.count - 16)
    let sum = CRC32C.checksum(bytes)
    for index in 0..<4 { bytes[36 + index] = UInt8(truncatingIfNeeded: sum >> UInt32(24 - 8 * index)) }
    return bytes
}()

@Suite
struct HeaderTests {
    @Test
    func `A whole header is read to its end, whatever follows`() {
        for (bytes, says) in whole {
            for more in [[], Array("GET / HTTP/1.1\r\n".utf8)] {
                let (header, progress) = read(bytes + more)
                #expect(progress == .complete(end: bytes.count) && told(header) == says, "\(says)")
            }
        }
    }

    @Test
    func `A part of a header is the start of one, and says nothing`() {
        for (bytes, says) in whole {
            for count in 0..<bytes.count {
                let (header, progress) = read(Array(bytes[..<count]))
                #expect(progress == .incomplete && header.family == .own, "\(count) bytes of \(says)")
            }
        }
    }

    @Test
    func `No damaged bit goes unseen where there is a checksum`() {
        for bit in 0..<(checked.count * 8) {
            var bytes = checked
            bytes[bit / 8] ^= 1 << UInt8(bit % 8)
            let (header, progress) = read(bytes)
            // Without the checksum's type nothing is checked, but then the addresses are whole.
            let isOther = header.family != .own && told(header) != "10.1.2.3 4660 > 10.0.0.1 80"
            #expect(!isOther, "bit \(bit): \(progress)")
        }
    }

    @Test
    func `Damage anywhere ends within the bytes that are there`() {
        for (bytes, says) in whole {
            for bit in 0..<(bytes.count * 8) {
                var damaged = bytes
                damaged[bit / 8] ^= 1 << UInt8(bit % 8)
                let (header, progress) = read(damaged)
                switch progress {
                case .complete(let end): #expect(end <= damaged.count, "bit \(bit) of \(says)")
                case .incomplete, .refused: #expect(header.family == .own, "bit \(bit) of \(says)")
                }
            }
        }
    }

    @Test(arguments: [
        "GET / HTTP/1.1\r\n", "P0", "PROXY TCP4 1.2.3.4 1.2.3.4 1 1\n\r\n", "PROXY TCP5 1.2.3.4 1.2.3.4 1 1\r\n",
        "PROXY  TCP4 1.2.3.4 1.2.3.4 1 1\r\n", "PROXY TCP4 1.2.3.4 1.2.3.4 1 1 \r\n",
        "PROXY TCP4 1.2.3.4 1.2.3.4 1\r\n",
        "PROXY TCP4 1.2.3 1.2.3.4 1 1\r\n", "PROXY TCP4 1.2.3.4.5 1.2.3.4 1 1\r\n",
        "PROXY TCP4 01.2.3.4 1.2.3.4 1 1\r\n",
        "PROXY TCP4 256.2.3.4 1.2.3.4 1 1\r\n", "PROXY TCP4 1.2.3.4 1.2.3.4 65536 1\r\n",
        "PROXY TCP4 1.2.3.4 1.2.3.4 01 1\r\n", "PROXY TCP4 1.2.3.4 1.2.3.4 -1 1\r\n", "PROXY TCP4 ::1 ::1 1 1\r\n",
        "PROXY TCP6 1.2.3.4 1.2.3.4 1 1\r\n", "PROXY TCP6 1:2:3:4:5:6:7 ::1 1 1\r\n", "PROXY TCP6 1::2::3 ::1 1 1\r\n",
        "PROXY TCP6 1:2:3:4:5:6:7:8:9 ::1 1 1\r\n", "PROXY TCP6 1:2:3:4:5:6:7::8 ::1 1 1\r\n",
        "PROXY TCP6 :1 ::1 1 1\r\n", "PROXY TCP6 1: ::1 1 1\r\n", "PROXY TCP6 12345::1 ::1 1 1\r\n",
        "PROXY TCP6 ::1:1.2.3.4:1 ::1 1 1\r\n", "PROXY TCP6 1:2:3:4:5:6:7:1.2.3.4 ::1 1 1\r\n",
        "PROXY UNIX /a /b\r\n", "PROXY UNKNOWNS\r\n", "PROXY \r\n",
    ])
    func `What is no header is refused`(text: String) { #expect(read(Array(text.utf8)).1 == .refused) }

    @Test
    func `A line has 107 bytes at most, and a block as many as are taken`() {
        let long = Array(("PROXY UNKNOWN " + String(repeating: "x", count: 91)).utf8)
        #expect(read(long + [0x0D, 0x0A]).1 == .complete(end: 107))
        #expect(read(long + [0x78, 0x0D, 0x0A]).1 == .refused)
        #expect(read(long + [0x78, 0x78]).1 == .refused)
        var block = Array(whole[7].bytes)
        let room = ProxyHeader.longest - 16
        (block[14], block[15]) = (UInt8(room >> 8), UInt8(room & 255))
        #expect(read(block + [UInt8](repeating: 0, count: room)).1 == .complete(end: ProxyHeader.longest))
        block[15] += 1
        #expect(read(block).1 == .refused)
    }

    @Test
    func `Blocks that contradict themselves are refused`() {
        let usual = whole[5].bytes
        func changed(_ place: Int, _ value: UInt8) -> ProxyHeader.Progress {
            var bytes = usual
            bytes[place] = value
            return read(bytes).1
        }
        // Another version, command, family or transport; too short for its addresses.
        for (place, value) in [(12, 0x11), (12, 0x22), (13, 0x41), (13, 0x13), (15, 11)] as [(Int, UInt8)] {
            #expect(changed(place, value) == .refused, "\(place)")
        }
        // A field that is longer than the block, or cut.
        for field in [[4, 0, 1], [4, 0], [4], [3, 0, 3, 0, 0, 0], [3, 0, 4, 0, 0, 0, 0]] as [[UInt8]] {
            var bytes = usual + field
            bytes[15] += UInt8(field.count)
            #expect(read(bytes).1 == .refused, "\(field)")
        }
    }

    @Test
    func `What is written is read again, and shorter than its bound`() {
        for (bytes, says) in whole {
            var header = read(bytes).0
            for version in ProxyHeaderVersion.allCases {
                let written = header.encoded(version)
                let again = (0..<written.count).map { written.bytes[$0] }
                let (second, progress) = read(again)
                #expect(progress == .complete(end: again.count) && told(second) == says, "\(version) \(says)")
            }
            header.family = .v6
            for index in 0..<16 { (header.source.address[index], header.destination.address[index]) = (0xFF, 0xFF) }
            (header.source.port, header.destination.port) = (65_535, 65_535)
            #expect(header.encoded(.v1).count == 104)
        }
    }

    @Test
    func `Lines have addresses as everybody writes them`() {
        for line in [
            "PROXY TCP4 192.168.0.1 10.0.0.255 56324 443\r\n", "PROXY TCP6 2001:db8::1 :: 0 1\r\n",
            "PROXY TCP6 1:0:0:2::3 1::2:0:0:3:4 1 10\r\n", "PROXY TCP6 1:0:2:3:4:5:6:7 1:2:3:4:5:6:: 1 100\r\n",
            "PROXY UNKNOWN\r\n",
        ] {
            let written = read(Array(line.utf8)).0.encoded(.v1)
            #expect(String(decoding: (0..<written.count).map { written.bytes[$0] }, as: UTF8.self) == line)
        }
    }
}
