import FenceProtocol
import Foundation
import Primitives
import SimulatedRedfish
import Testing

@testable import Redfish

/// Answers that were damaged on the way, and texts that try to be JSON.
@Suite
struct DamageTests {
    /// What a large vendor's controller says of a system, shortened to the kinds of things in it.
    private static let system = """
        {"@odata.context":"/redfish/v1/$metadata#ComputerSystem.ComputerSystem","@odata.id":"/redfish/v1/Systems/System.Embedded.1",
        "Actions":{"#ComputerSystem.Reset":{"target":"/redfish/v1/Systems/System.Embedded.1/Actions/ComputerSystem.Reset",
        "ResetType@Redfish.AllowableValues":["On","ForceOff","ForceRestart","GracefulShutdown","PushPowerButton","Nmi"]}},
        "AssetTag":"","Boot":{"BootOptions":null,"UefiTargetBootSourceOverride":"\\u00e9\\ud83d\\ude00\\n"},"MemorySummary":{
        "TotalSystemMemoryGiB":357.627904,"Count":-1.5e+3},"PowerState":"Off","UUID":"4c4c4544-0034-4d10-8058-b7c04f443333","Last":true}
        """

    @Test
    func `A real description is understood`() throws {
        let system = ComputerSystem(try JSONReader.read(Array(Self.system.utf8)))
        #expect(system.power == .off)
        #expect(system.uuid?.description == "4c4c4544-0034-4d10-8058-b7c04f443333")
        #expect(system.resetTarget?.name == "ComputerSystem.Reset")
        #expect(system.inability(.forceOff) == nil)
        let boot = try JSONReader.read(Array(Self.system.utf8))["Boot"]
        #expect(boot?["UefiTargetBootSourceOverride"]?.text == "é😀\n")
    }

    /// What sushy-tools 2.2.0 answered, without a notice at its end.
    private static func captured(_ name: String) throws -> [UInt8] {
        let folder = URL(filePath: #filePath).deletingLastPathComponent()
        return Array(try Data(contentsOf: folder.appending(path: "Replies/\(name).http")))
    }

    @Test
    func `Captured answers lead from the root to the power, and no part of one is one`() throws {
        var found: [String] = []
        for name in ["root", "systems", "system"] {
            let bytes = try Self.captured(name)
            for count in 0..<bytes.count {
                var reader = ReplyReader()
                #expect(try reader.receive(Array(bytes[..<count])) == nil)
                #expect(reader.finish() == nil)
            }
            var reader = ReplyReader()
            let reply = try #require(try reader.receive(bytes))
            #expect(reply.status == 200 && !reply.keepsConnection)
            let value = try JSONReader.read(reply.body)
            let system = ComputerSystem(value)
            found += [value["Systems"]?.reference, SystemList(value)?.members.first, system.resetTarget]
                .compactMap { $0?.description }
            if name == "system" { #expect(system.power == .off && system.uuid != nil) }
        }
        let path = "/redfish/v1/Systems/11111111-2222-3333-4444-555555555501"
        #expect(found == ["/redfish/v1/Systems", path, "\(path)/Actions/ComputerSystem.Reset"])
    }

    @Test
    func `No part of an answer is taken for the whole`() {
        let body = Array(Self.system.utf8)
        for count in 0..<body.count {
            #expect(throws: JSONReader.Fault.self) { try JSONReader.read(Array(body[..<count])) }
        }
    }

    @Test(arguments: [Set<ServiceFault>(), [.chunks]])
    func `A reading that is cut anywhere is no reading, in one piece or in many`(faults: Set<ServiceFault>) throws {
        var service = SimulatedRedfish.off(faults)
        let question = Question(path: try #require(ResourcePath("/redfish/v1/Systems/1")), reset: nil)
        let whole = try #require(service.receive(question.bytes(for: .standard), now: .zero)?.bytes)
        for count in 0..<whole.count {
            var reader = ReplyReader()
            #expect(try reader.receive(Array(whole[..<count])) == nil)
            #expect(reader.finish() == nil)
            let reply = try reader.receive(Array(whole[count...]))
            #expect(reply.map { ComputerSystem((try? JSONReader.read($0.body)) ?? .null).power } == .off)
            #expect(reply?.keepsConnection == true)
        }
    }

    @Test
    func `Off is never proven by answers with a wrong byte in them`() {
        // One seed for each byte of an answer: none of them may turn "On" into two readings of "Off", or end the program.
        for place in 0..<600 {
            var encounter = Encounter(.off, SimulatedRedfish(faults: [.stuck]), seconds: 3)
            encounter.network = { bytes in
                var bytes = bytes
                bytes[place % bytes.count] ^= UInt8(1 << (place % 8))
                return [bytes]
            }
            _ = encounter.run()
            #expect(encounter.outcome?.isOn == nil)
        }
    }

    @Test
    func `Answers that arrive byte by byte are the same answers`() {
        var encounter = Encounter(.off, SimulatedRedfish(faults: [.chunks]))
        encounter.network = { $0.map { [$0] } }
        #expect(encounter.run()?.isOn == false)
    }

    @Test(arguments: [
        "", " ", "{", "}", "[1,]", "{\"a\":1,}", "{\"a\"}", "{a:1}", "'a'", "tru", "nulll", "01", "-", "1.", ".5", "1e",
        "+1",
        "\"\n\"", "\"\\x\"", "\"\\u12g4\"", "\"\\", "[1 2]", "{} {}", "[\"a\":1]", "NaN",
    ])
    func `What is no JSON is refused`(text: String) {
        #expect(throws: JSONReader.Fault.self) { try JSONReader.read(Array(text.utf8)) }
    }

    @Test
    func `Depth is bounded, and members that come twice count as none`() throws {
        func nested(_ depth: Int) -> [UInt8] {
            Array((String(repeating: "[", count: depth) + String(repeating: "]", count: depth)).utf8)
        }
        #expect(throws: Never.self) { try JSONReader.read(nested(JSONReader.deepest + 1)) }
        #expect(throws: JSONReader.Fault.self) { try JSONReader.read(nested(JSONReader.deepest + 2)) }
        #expect(throws: JSONReader.Fault.self) { try JSONReader.read(nested(1 << 19)) }
        let twice = try JSONReader.read(Array(#"{"PowerState":"On","a":1,"PowerState":"Off"}"#.utf8))
        #expect(twice["PowerState"] == nil)
        #expect(ComputerSystem(twice).power == nil)
        #expect(twice["a"] == .number)
    }

    @Test
    func `Half a surrogate pair and broken UTF-8 spoil one text, not the answer`() throws {
        let value = try JSONReader.read(Array(#"{"a":"\ud83dx","b":"\ud83d\u0041"}"#.utf8))
        #expect(value["a"]?.text == "\u{FFFD}x")
        #expect(value["b"]?.text == "\u{FFFD}A")
        #expect(try JSONReader.read([0x22, 0xE9, 0x22]).text == "\u{FFFD}")
    }

    @Test(arguments: [
        ("/a/b/", "/a/b/"), ("https://bmc1/a", "/a"), ("HTTPS://other.name:443/a", "/a"), ("https://[fe80::1]/a", "/a"),
        ("https://bmc1:8443/a", nil), ("http://bmc1/a", nil), ("//evil/a", nil), ("a", nil), ("https://bmc1", nil),
        ("/a b", nil), ("/a\r\nX: y", nil),
    ])
    func `Only paths of this service are followed`(location: String, expected: String?) {
        #expect(Conversation.path(in: location, at: "bmc1")?.description == expected)
    }

    @Test
    func `What cannot be a log-in is refused in words`() {
        func refusal(_ host: String, _ username: String, _ password: String) -> Login.Problem? {
            do throws(Login.Problem) {
                _ = try Login(host: host, username: username, password: Secret(password))
                return nil
            } catch { return error }
        }
        #expect(refusal("a", "b", "c") == nil)
        #expect(refusal("a\r\nX: y", "b", "c") == .host)
        #expect(refusal("a", "", "c") == .username)
        #expect(refusal("a", "b:c", "c") == .username)
        #expect(refusal("a", "b", "") == .password)
        #expect(refusal("a", "b", "c\n") == .password)
    }
}
