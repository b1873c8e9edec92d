public import FenceProtocol
import OCF

/// A fence agent of ours: a program for Pacemaker and for hands, and a client that this process has in it.
public enum NativeAgent: String, CaseIterable, Sendable {
    /// IPMI 2.0, see `RMCPPlus`.
    case ipmi = "fence_haven_ipmi"
    /// Redfish, see `Redfish`.
    case redfish = "fence_haven_redfish"

    /// Where its controllers listen if nothing else is said.
    public var standardPort: UInt16 { self == .ipmi ? 623 : 443 }

    /// What it takes: the options of `fence_ipmilan` and `fence_redfish` that have a meaning here, under the same names
    /// and letters, and some that those do not have.
    public var interface: AgentInterface {
        switch self {
        case .ipmi:
            AgentInterface(
                name: rawValue,
                summary: "Fence agent for IPMI 2.0 over LAN",
                description:
                    "Powers a node off and on through its BMC: iDRAC, iLO, XCC, OpenBMC or any other that "
                    + "supports IPMI 2.0. \(Self.promise), all in one session with signed and encrypted "
                    + "responses. reboot powers off, verifies, and powers on.",
                options: Self.place("UDP port of the BMC", standardPort, "at most 20 bytes") + Self.ipmiOptions
                    + Self.times(login: 5),
                actions: Self.actions
            )
        case .redfish:
            AgentInterface(
                name: rawValue,
                summary: "Fence agent for Redfish over HTTPS",
                description:
                    "Powers a node off and on through the Redfish service of its BMC: iDRAC, iLO, XCC, OpenBMC "
                    + "or any other that has one. \(Self.promise), all from a service with a trusted "
                    + "certificate. reboot powers off, verifies, and powers on.",
                options: Self.place("TCP port of the Redfish service", standardPort, "sent only over TLS")
                    + Self.redfishOptions + Self.times(login: 15),
                actions: Self.actions
            )
        }
    }

    /// The same as others read it; nil never, as the tests of the agents show.
    var metadata: AgentMetadata? { try? AgentMetadata(parsing: Array(interface.metadata.utf8)) }

    private static let promise =
        "A node counts as off only after \"off\" was accepted and two status readings, one second apart, reported off"

    /// `list` is answered and not announced: Pacemaker would look for its nodes in there.
    private static let actions = ["on", "off", "reboot", "status", "monitor", "diag", "validate-all", "metadata"]

    private static func place(_ port: String, _ number: UInt16, _ password: String) -> [AgentInterface.Option] {
        [
            .init("action", "o", oldName: "option", default: "reboot", isRequired: true, summary: "Fencing action"),
            .init("ip", "a", oldName: "ipaddr", summary: "IP address or host name of the BMC"),
            .init("ipport", "u", is: .integer, default: "\(number)", summary: port),
            .init("username", "l", oldName: "login", summary: "BMC user that may control the power"),
            .init("password", "p", oldName: "passwd", is: .secret, summary: "Password of that user, \(password)"),
            .init("password_file", summary: "File that holds the password"),
            .init("password_script", "S", oldName: "passwd_script", summary: "Program that prints the password"),
        ]
    }

    private static let ipmiOptions: [AgentInterface.Option] = [
        .init(
            "hexadecimal_kg",
            is: .secret,
            summary: "BMC key (Kg) in hexadecimal, if the BMC has one"
        ),
        .init("cipher", "C", is: .choice(["auto", "17", "3"]), default: "auto", summary: "Cipher suite"),
        .init(
            "privlvl",
            "L",
            is: .choice(NativeValues.privileges.keys.sorted()),
            default: "operator",
            summary: "Privilege level to request"
        ),
        .init(
            "guid",
            summary: "Expected GUID of the BMC, shown by status --verbose; any if it changes"
        ),
        .init(
            "lanplus",
            "P",
            is: .boolean,
            default: "1",
            summary: "Use IPMI 2.0; 0 is rejected because IPMI 1.5 is insecure"
        ),
        .init("method", "m", is: .choice(["onoff"]), default: "onoff", summary: "Reboot method"),
    ]

    private static let redfishOptions: [AgentInterface.Option] = [
        .init("plug", "n", oldName: "port", summary: "Last path component of the system, if the service has several"),
        .init(
            "redfish_uri",
            oldName: "redfish-uri",
            default: "/redfish/v1",
            summary: "Path of the Redfish service root"
        ),
        .init("systems_uri", oldName: "systems-uri", summary: "Path of the system; skips discovery"),
        .init("uuid", summary: "Expected UUID of the system, shown by status --verbose"),
        .init(
            "ssl_fingerprint",
            summary: "SHA-256 fingerprint of the service's certificate, trusted regardless of its issuer"
        ),
        .init("ssl_ca_file", summary: "CA file to verify the certificate with, instead of the system's CAs"),
        .init("ssl_insecure", is: .boolean, summary: "Do not verify the certificate (insecure)"),
    ]

    private static func times(login: Int) -> [AgentInterface.Option] {
        [
            .init("login_timeout", is: .second, default: "\(login)", summary: "Login timeout"),
            .init(
                "power_timeout",
                is: .second,
                default: "20",
                summary: "Additional time for the power state to change"
            ),
            .init("delay", is: .second, default: "0", summary: "Delay before off and reboot"),
            .init("verbose", "v", is: .boolean, summary: "Also print the identity of the BMC"),
            .init("help", "h", is: .boolean, summary: "Show this help"),
        ]
    }
}
