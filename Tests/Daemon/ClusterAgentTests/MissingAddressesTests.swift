import ClusterModel
import Primitives
import Testing

@testable import ClusterSetup

@Suite
struct MissingAddressesTests {
    private static let listing: String = """
        Last login from 10.0.0.21
        1: lo    inet 127.0.0.1/8 scope host lo
        1: lo    inet6 ::1/128 scope host
        2: eth0    inet 10.0.0.12/24 brd 10.0.0.255 scope global eth0
        2: eth0    inet6 fd00::12/64 scope global nodad
        2: eth0    inet6 fe80::c/64 scope link
        3: tun0    inet 10.8.0.2 peer 10.8.0.1/32 scope global tun0
        """

    private func check(_ argument: String, listing: String = MissingAddressesTests.listing) throws -> MissingAddresses?
    {
        MissingAddresses(of: try PlannedNode.parse([argument])[0], present: AddressListing.parse(listing))
    }

    @Test
    func `There is no warning for another spelling, or without a listing`() throws {
        #expect(try check("b=10.0.0.12,FD00:0:0::0012,10.8.0.2") == nil)
        #expect(try check("b=10.0.0.21", listing: "only haven is allowed") == nil)
    }

    @Test
    func `A warning names the missing addresses, the present ones and the remedy`() throws {
        let setup: String =
            "warning: b does not have the address 10.0.0.21 (it has 10.0.0.12, 10.8.0.2, fd00::12); add it there, or "
            + "run haven cluster destroy --all and repeat the setup with b=ADDRESS"
        #expect(try check("b=10.0.0.21")?.setupWarning == setup)
        let join: String =
            "warning: b does not have the addresses fd00::21, 10.8.0.1 (it has 10.0.0.12, 10.8.0.2, fd00::12); add "
            + "them there, or run haven node address b=10.0.0.12,ADDRESS,ADDRESS on another node, and again with "
            + "--local on b while its agent is stopped"
        #expect(try check("b=10.0.0.12,fd00::21,10.8.0.1")?.joinWarning == join)
    }

    @Test
    func `Addresses are listed without sudo`() throws {
        let script: String = "case $1 in id) echo 1000 ;; env) echo 2: eth0 inet 10.0.0.12/24 ;; esac"
        let node: Node = try PlannedNode.parse(["b=10.0.0.21"])[0]
        let found: [IPAddress] = AddressListing.remote(node, over: RemoteShell(words: ["sh", "-c", script]))
        #expect(found.map(\.description) == ["10.0.0.12"])
    }
}
