import ClusterModel
import OCF
import Primitives
import XML

extension CIBImport {
    /// What a primitive is here; nil where it is nothing, which is told.
    mutating func readKind(of element: XMLElement, _ label: String) -> ResourceKind? {
        let type = element.attributes["type"] ?? ""
        let (options, pairs) = findings.settings(
            element.children("instance_attributes"),
            of: label,
            areNamedFreely: true
        )
        switch element.attributes["class"]?.lowercased() {
        case "ocf":
            let provider = element.attributes["provider"] ?? "heartbeat"
            if provider == "heartbeat", type == "IPaddr2" || type == "IPaddr" {
                return readAddress(options, pairs, element, label).map(ResourceKind.virtualIP)
            }
            if let (reason, remedy) = Self.obstacle(to: provider, type, element) {
                findings.missing(element.line, label, reason, remedy)
                return nil
            }
            if provider == "pacemaker" {
                findings.note(
                    element.line,
                    label,
                    "its resource agent is part of Pacemaker",
                    "keep the package that provides it"
                )
            }
            let agent: OCFSpecification = .init(provider: provider, type: type, parameters: parameters(pairs, label))
            if agent.isDRBD {
                let lines: String = DRBD.handlerLines(in: DRBD.packagedHandlers)
                let remedy: String = "once Haven runs, replace the handlers in DRBD's files with: \(lines)"
                findings.warning(element.line, label, "DRBD's handler crm-fence-peer.sh needs Pacemaker", remedy)
            }
            return .ocf(agent)
        case "systemd", "service", "lsb":
            for pair in pairs {
                let remedy = "set it in the unit file"
                findings.missing(pair.line, "\(pair.name) of \(label)", "a systemd unit has no parameters", remedy)
            }
            let unit = SystemdUnit(type)
            if let violation = unit.violation {
                let remedy = "write a unit for it, or create a process resource (docs/guide/resources.md)"
                findings.missing(element.line, label, violation, remedy)
                return nil
            }
            if element.attributes["class"] != "systemd" {
                let remedy = "check with systemctl status \(unit) that it exists on every node"
                findings.note(element.line, label, "it runs as systemd:\(unit)", remedy)
            }
            return .systemd(unit)
        default:
            let remedy = "haven resource list shows the available resource agents"
            let what = element.attributes["class"].map { "resources of class \($0)" } ?? "resources without a class"
            findings.missing(element.line, label, "\(what) are not supported", remedy)
            return nil
        }
    }

    /// Why an agent cannot work without Pacemaker.
    private static func obstacle(
        to provider: String,
        _ type: String,
        _ element: XMLElement
    ) -> (reason: String, remedy: String)? {
        guard provider == "pacemaker" else { return nil }
        switch type {
        case "remote":
            let name = element.attributes["id"] ?? "NODE"
            return (
                "a remote node is not a resource in Haven, but a satellite node",
                "install Haven on it, and run haven node add \(name)=ADDRESS --role satellite"
            )
        case "controld", "o2cb": return ("it needs Corosync", "use a file system that is mounted on one node at a time")
        case "ClusterMon": return ("it reports Pacemaker's state", "use haven status --json")
        default: return nil
        }
    }

    private mutating func parameters(_ pairs: [Pair], _ label: String) -> [String: String] {
        var parameters: [String: String] = [:]
        for pair in pairs {
            let what = "\(pair.name) of \(label)"
            // cibsecret leaves this in the place of a value.
            if pair.value == "lrm://" {
                let remedy = "add it to the cluster file; the nodes keep it under /var/lib/pacemaker/lrm/secrets"
                findings.missing(pair.line, what, "its value is not stored in the CIB", remedy)
                continue
            }
            if Secret.isNamed(pair.name) {
                let remedy = "protect the file like the CIB"
                findings.note(
                    pair.line,
                    what,
                    "it is written to the cluster file in plain text, like all resource parameters",
                    remedy
                )
            }
            parameters[pair.name] = pair.value
        }
        return parameters
    }

    // MARK: - Virtual IPs

    /// The parameters that select and tune IPaddr2's helper programs.
    private static let announcing: Set = ["arp_sender", "flush_routes", "run_arping", "send_arp_opts"]
    /// The features of IPaddr2 that only the distribution's agent has, and that are off unless they are true.
    private static let switches: Set<String> = ["lvs_support", "lvs_ipv6_addrlabel", "unique_clone_address"]

    private mutating func readAddress(
        _ options: Options,
        _ pairs: [Pair],
        _ element: XMLElement,
        _ label: String
    ) -> VirtualIP? {
        guard let address = options["ip"].flatMap({ IPAddress($0) }) else {
            let reason = options["ip"] == nil ? "it has no ip parameter" : "its ip is not an IP address"
            let remedy = "haven resource create NAME IPaddr2 ip=ADDRESS cidr_netmask=BITS"
            findings.missing(element.line, label, reason, remedy)
            return nil
        }
        var specification: VirtualIP = VirtualIP(detectingPrefixOf: address)
        // IPaddr2 ignores the parameters of the other address family.
        let ignored: [String] = address.family == .v4 ? ["nodad", "preferred_lft"] : ["broadcast", "iflabel"]
        let given: [Pair] = pairs.filter { $0.name != "ip" && !$0.value.isEmpty }
        let known: [String] = VirtualIP.agentParameterNames
        for name in known where !ignored.contains(name) {
            guard let pair: Pair = given.last(where: { $0.name == name }) else { continue }
            do throws(VirtualIPParameterError) { try specification.set(parameter: name, to: pair.value) } catch {
                let reason: String = name == "cidr_netmask" ? "it is not a netmask" : "it is not \(error.expected)"
                findings.missing(pair.line, "\(name) of \(label)", reason)
            }
        }
        var needless: [(name: String, line: Int)] = []
        for pair in given {
            let what: String = "\(pair.name) of \(label)"
            switch pair.name {
            case _ where ignored.contains(pair.name):
                findings.note(pair.line, what, "it has no effect for this address family")
            case _ where known.contains(pair.name): break
            case _ where Self.switches.contains(pair.name) && !Options.isTrue(pair.value): break
            case _ where Self.announcing.contains(pair.name): needless.append((pair.name, pair.line))
            default:
                let remedy: String = "add it with native: false, which runs the distribution's IPaddr2 agent"
                findings.missing(pair.line, what, "the built-in virtual IP does not support it", remedy)
            }
        }
        findings.note(about: needless, "the cluster itself announces the address of \(label)")
        return specification
    }
}
