import AdminAPI
import AdminIO
import ClusterConfig
import FoundationEssentials
import HavenCommands
import Primitives
import TestSupport
import Testing

/// The inputs of commands, as other systems and editors save them.
@Suite
struct SavedInputTests {
    private static let samples = [
        "defaults\n  timeout client 30000\nlisten web\n  bind 192.168.0.30:80\n  server a 10.0.0.1:80 check\n",
        "! Zürich\nvrrp_instance A {\n  interface eth0\n  virtual_ipaddress {\n    192.168.0.30/24\n  }\n}\n",
        "totem {\n  cluster_name: c\n}\nnodelist {\n  node {\n    name: n1\n    ring0_addr: 10.0.0.1\n  }\n}\n",
        """
        <cib>
          <configuration><nodes><node id="1" uname="n1"/></nodes><resources>
          <primitive id="A" class="ocf" provider="heartbeat" type="Dummy"/>
          </resources></configuration>
        </cib>

        """,
    ]

    private static func encodings(of text: String) -> [String: [UInt8]] {
        let units = Array(("\u{FEFF}" + text.replacing("\n", with: "\r\n")).utf16)
        return [
            "BOM": Array(("\u{FEFF}" + text).utf8), "CRLF": Array(text.replacing("\n", with: "\r\n").utf8),
            "CR": Array(text.replacing("\n", with: "\r").utf8), "no final line end": Array(text.utf8.dropLast()),
            "UTF-16LE": units.flatMap { [UInt8($0 & 0xFF), UInt8($0 >> 8)] },
            "UTF-16BE": units.flatMap { [UInt8($0 >> 8), UInt8($0 & 0xFF)] },
        ]
    }

    @Test(arguments: samples)
    func `An import gives the clean file's result`(sample: String) {
        let cluster = CommandLineHarness()
        cluster.rawFiles = ["in": Array(sample.utf8)]
        let clean = cluster.run("import in")
        #expect(clean.output.contains("format: 2\n") && clean.output.contains("  - name: "))
        let pasted = [
            "tabs": sample.replacing("  ", with: "\t"), "no-break spaces": sample.replacing("  ", with: "\u{A0} "),
            "Ctrl-Z": sample + "\u{1A}", "concatenated": sample.replacing("\n", with: "\n\u{FEFF}"),
        ]
        for (name, bytes) in Self.encodings(of: sample).merging(
            pasted.mapValues { Array($0.utf8) },
            uniquingKeysWith: { $1 }
        ) {
            cluster.rawFiles = ["in": bytes]
            #expect(cluster.run("import in") == clean, "\(name)")
        }
    }

    @Test
    func `A no-break space between arguments is named`() {
        let cluster = CommandLineHarness()
        cluster.files = ["in": Self.samples[0].replacing(" check", with: "\u{A0}check")]
        #expect(cluster.run("import in").errors.contains("in:5: warning: a no-break space"))
    }

    @Test
    func `Files and passwords are read in every encoding, and invalid bytes are named`() throws {
        let directory = try TemporaryDirectory()
        let path = "\(directory)/input"
        func write(_ bytes: [UInt8]) throws {
            try #require(FileManager.default.createFile(atPath: path, contents: Data(bytes)))
            try FileManager.default.setAttributes([.posixPermissions: 0o600], ofItemAtPath: path)
        }
        for (name, bytes) in Self.encodings(of: "pä ss \nrest\n") {
            try write(bytes)
            #expect(try Session.live.readSecret("password", .file(path)).exposed == "pä ss ", "\(name)")
            #expect(try Session.live.readFile(path).hasPrefix("pä ss "), "\(name)")
        }
        try write([0x61, 0x0A, 0xE4])
        let failure = #expect(throws: CommandFailure.self) { try Session.live.readFile(path) }
        #expect(failure?.message == "\(path): not UTF-8 text in line 2; save the file as UTF-8")
    }

    @Test(arguments: ["\r\n", "\r", "\n\n"])
    func `A saved decision is replayed with any line ends`(end: String) throws {
        let cluster = CommandLineHarness()
        let text = try exampleDecision().text()
        cluster.files = ["clean": text, "saved": "\u{FEFF}" + text.replacing("\n", with: end)]
        #expect(cluster.run("replay saved") == cluster.run("replay clean"))
        #expect(cluster.run("replay saved").code == 0)
    }
}
