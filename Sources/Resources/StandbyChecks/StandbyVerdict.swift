public import Primitives

/// What speaks against the start of a resource on a standby: the differences between its observation and the holder's.
public struct StandbyVerdict: Hashable, Sendable {
    /// The first reason why the resource would not serve there.
    public private(set) var missing: String?
    /// The first reason to doubt that it would.
    public private(set) var doubt: String?

    /// Nothing speaks against it.
    public init() {}

    /// A check without a result.
    public init(doubt: String) { self.doubt = doubt }

    /// Adds a reason.
    public mutating func add(_ text: String, isCertain: Bool) {
        if isCertain { missing = missing ?? text } else { doubt = doubt ?? text }
    }

    /// Adds the differences.
    ///
    /// - Parameters:
    ///   - own: The standby's observation, which covers the files, users, clients and ports of `reference`.
    ///   - named: The paths and patterns that the standby's own configuration names.
    ///   - reference: The holder's observation.
    ///   - holder: Its name.
    ///   - job: What was observed.
    public mutating func compare(
        _ own: StartObservation,
        naming named: Set<String>,
        with reference: StartObservation,
        of holder: NodeName,
        _ job: StartJob
    ) {
        FileComparison(own: own.files, reference: reference.files, named: named, holder: holder, job: job).add(
            to: &self
        )
        for user in reference.users.subtracting(own.users).sorted() {
            add("there is no user \(user), as there is on \(holder)", isCertain: true)
        }
        for (user, id) in own.userIDs.sorted(by: { $0.key < $1.key }) where !job.earlier.mountPoints.isEmpty {
            guard let other: UInt32 = reference.userIDs[user], other != id else { continue }
            add("user \(user) has the ID \(id), but \(other) on \(holder) and on its shared disk", isCertain: false)
        }
        for (user, groups) in own.groups.sorted(by: { $0.key < $1.key }) {
            guard let group: String = reference.groups[user]?.subtracting(groups).min() else { continue }
            let isNeeded: Bool = own.files.values.contains { file in
                file.isInput && file.access.map { $0.group == group && $0.owner != user && !$0.isPublic } == true
            }
            let isCertain: Bool = isNeeded && job.resource.processUser == user
            add("user \(user) is not in the group \(group), as on \(holder)", isCertain: isCertain)
        }
        for (name, result) in own.validations.sorted(by: { $0.key < $1.key }) {
            compare(result, of: name, with: reference, of: holder, job)
        }
        if let network = own.network, let other = reference.network { compare(network, with: other, of: holder, job) }
        for user in reference.systemUsers.subtracting(own.systemUsers).sorted() {
            add("there is no system user \(user), as there is on \(holder)", isCertain: false)
        }
        for (name, value) in own.settings.sorted(by: { $0.key < $1.key }) {
            guard let other: String = reference.settings[name], other != value else { continue }
            add("\(name) is \(value), but \(other) on \(holder)", isCertain: false)
        }
        if reference.isIncomplete { add("it names more files than are compared", isCertain: false) }
    }

    private mutating func compare(
        _ own: StartObservation.Validation,
        of name: String,
        with reference: StartObservation,
        of holder: NodeName,
        _ job: StartJob
    ) {
        if case .unclear(let reason) = own { add("\(name) \(reason)", isCertain: false) }
        guard case .failed(let code, let reason) = own else { return }
        let text: String = "\(name) fails" + (reason.map { ": \($0)" } ?? " with code \(code)")
        switch reference.validations[name] {
        case .passed?:
            // A start makes the service's directories in /run, so only the holder has them.
            let mayAppear: Bool = job.earlier.isOpenEnded || reason?.contains("/run/") == true
            add("\(text); it passes on \(holder)", isCertain: !mayAppear)
        case .failed(code, let other)? where Self.essence(of: other, job) == Self.essence(of: reason, job):
            // The holder's service shows that the failure is harmless only if it has started with these files.
            let edited: [String] = reference.files.filter { $1.isChanged && $1.fingerprint != nil }.map(\.key)
            guard let path: String = edited.min(), ConfigurationTest(of: job.resource)?.name ?? name == name else {
                return
            }
            add("\(text); it fails on \(holder) too, where \(path) has changed since the start", isCertain: false)
        case .failed?: add("\(text); it fails otherwise on \(holder)", isCertain: false)
        case .unclear?, nil: add("\(text); it has no result on \(holder)", isCertain: false)
        }
    }

    private mutating func compare(
        _ own: StartObservation.Network,
        with reference: StartObservation.Network,
        of holder: NodeName,
        _ job: StartJob
    ) {
        for (client, wanted) in reference.routes.sorted(by: { $0.key < $1.key })
        where !job.earlier.providesRoute(to: client) && !job.neighbours.providesRoute(to: client) {
            let name: String = "\(client), a client of \(holder)"
            compare(own.routes[client], with: wanted, to: name, on: own.interface, isUsed: true)
        }
        if let wanted = reference.defaultRoute, !job.neighbours.providesRoute(to: .unspecified) {
            let name: String = "the hosts behind the default route of \(holder)"
            compare(own.defaultRoute, with: wanted, to: name, on: own.interface, isUsed: false)
        }
        let dropped: [UInt16] = reference.silentPorts.filter { !own.silentPorts.contains($0) }
        if let port: UInt16 = dropped.first {
            let text: String = "its firewall drops TCP port \(port) at \(own.address), unlike that of \(holder)"
            add(text, isCertain: !own.hasAddressRule)
        }
        if let port: UInt16 = own.resetPorts.first {
            add("a rule of its firewall may reject TCP port \(port) with a reset", isCertain: false)
        }
    }

    private mutating func compare(
        _ own: StartObservation.Route?,
        with reference: StartObservation.Route,
        to name: String,
        on interface: String,
        isUsed: Bool
    ) {
        guard let own, reference.exists else { return }
        if !own.exists {
            add("there is no route to \(name)", isCertain: isUsed)
        } else if reference.isAccepted, !own.isAccepted {
            add("rp_filter on \(interface) would drop the packets of \(name)", isCertain: isUsed)
        } else if own.gateway != reference.gateway {
            add("it has another route to \(name)", isCertain: false)
        }
    }

    /// A message without what differs in any case: times, process IDs and the nodes' names.
    private static func essence(of reason: String?, _ job: StartJob) -> String? {
        reason.map { job.nodes.reduce($0) { $0.replacing($1, with: "") }.filter(\.isLetter) }
    }
}
