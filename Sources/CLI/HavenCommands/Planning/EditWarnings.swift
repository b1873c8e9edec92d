import AdminAPI
import ClusterModel
import Glibc
import LoadBalancerModel
import Primitives
import ReplicatedState

/// Finds what an edit would break without being refused, as far as this node can see it at once.
struct EditWarnings {
    private let before: ClusterConfiguration
    private let after: ClusterConfiguration
    private let session: Session

    /// Nil for an edit that cannot have such a fault, and for one that the agent will refuse.
    init?(_ edit: ConfigurationEdit, _ session: Session) {
        switch edit {
        case .createListener, .replaceListener, .storeListener, .addServer, .replaceServer, .createResource,
            .replaceResource, .replaceResources, .deleteResource, .createFenceDevice, .replaceFenceDevice:
            guard let current: ClusterConfiguration = try? session.configuration().0,
                let changed: ClusterConfiguration = try? current.applying(edit)
            else { return nil }
            (before, after, self.session) = (current, changed, session)
        default: return nil
        }
    }

    /// Asks on a terminal; a script only gets the warnings, because earlier releases accepted such edits.
    func confirm() throws(CommandFailure) {
        let warnings: [String] = (mistakes + fileFaults + takenPorts + unplaceableAddresses).map { "warning: \($0)" }
        if warnings.isEmpty { return }
        guard !isInScript, let prompt: Prompt = session.prompt(false) else {
            return session.printError(warnings.joined(separator: "\n"))
        }
        if !prompt.confirm((warnings + ["Continue?"]).joined(separator: "\n")) {
            throw CommandFailure(.failed, "nothing was changed")
        }
    }

    /// A script that was started on a terminal passes it on, but leads the process group.
    private var isInScript: Bool {
        let bytes: [UInt8] = (try? session.host.read("/proc/\(getpgrp())/cmdline")) ?? []
        let words: [String] = bytes.split(separator: 0).map { String(decoding: $0, as: UTF8.self) }
        let program: Substring = words.first?.split(separator: "/").last ?? ""
        let isInterpreter: Bool =
            program.hasSuffix("sh") || ["make", "perl", "python"].contains(where: program.hasPrefix)
        return isInterpreter && !words.contains("-c") && words.dropFirst().contains { !$0.hasPrefix("-") }
    }

    private func added(_ find: (ClusterConfiguration) -> [String]) -> [String] {
        let new: [String] = find(after)
        let old: Set<String> = new.isEmpty ? [] : Set(find(before))
        return new.filter { !old.contains($0) }
    }

    private var mistakes: [String] {
        let virtual: [IPAddress] = before.resources.compactMap(\.heldAddress)
        let local: Set<IPAddress> = ((try? session.host.addresses()) ?? []).subtracting(virtual)
        return added { EditMistakes.all(in: $0, local: local) }
    }

    /// The checks of `haven lb sync`, for the listeners that change.
    private var fileFaults: [String] {
        let changed: Set<String> = Set(after.listeners.filter { !before.listeners.contains($0) }.map(\.name))
        guard after.listeners.contains(where: { changed.contains($0.name) && !$0.tlsPaths.isEmpty }),
            let status: StatusView = try? session.status(), case let node = status.localNode,
            after.node(named: node)?.role.runsResources != false
        else { return [] }
        return added { whole in
            var part: ClusterConfiguration = whole
            part.listeners.removeAll { !changed.contains($0.name) }
            return SyncCertificates(part, node: node, session).faults + TLSListCheck.faults(of: part.listeners)
        }
    }

    private var takenPorts: [String] {
        func overlap(_ one: Endpoint, _ other: Endpoint) -> Bool {
            one.port == other.port && (one.accepts(other.address) || other.accepts(one.address))
        }
        let own: [Endpoint] = before.listeners.flatMap(\.binds)
        let new: [Endpoint] = after.listeners.flatMap(\.binds).filter { bind in !own.contains { overlap($0, bind) } }
        let taken: [Endpoint] = new.isEmpty ? [] : TCPSocket.all(on: session.host).filter(\.isListening).map(\.local)
        return new.compactMap { bind in
            taken.first { overlap($0, bind) }.map { "another program on this node listens on \($0); see ss -ltnp" }
        }
    }

    private var unplaceableAddresses: [String] {
        let nodes: Int = after.nodes.count(where: \.role.runsResources)
        return (AddressSurvey.obstacles(from: before, to: after, session) ?? [:]).sorted { $0.key < $1.key }
            .compactMap { name, reasons in
                reasons.count < nodes
                    ? nil : reasons.min { $0.key < $1.key }.map { "no node can run \(name): \($0.value)" }
            }
    }
}
