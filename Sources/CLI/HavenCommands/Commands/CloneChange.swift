import AdminAPI
import ArgumentParser
import ClusterConfig
import ClusterModel
import ConfigurationSchema
import Primitives

/// `--force` for the commands that can make a clone promotable.
struct PromotionCheckOption: ParsableArguments {
    @Flag(help: "Do not check that the resource agent is installed on this node and has a promote action.")
    var force: Bool = false
}

/// A new or redefined clone, with the meta attributes that come with it for its resources.
struct CloneChange {
    private let session: Session
    private let configuration: ClusterConfiguration
    private let parts: PcsResourceWords
    private let clone: ResourceClone

    /// `name` is a resource, a group, or a clone, which then keeps its name.
    init(
        _ name: String,
        _ kind: PcsResourceWords.CloneKind,
        _ words: [String],
        _ session: Session
    ) throws(CommandFailure) {
        self.session = session
        configuration = try session.configuration().0
        parts = try PcsResourceWords([kind.rawValue] + words, .create(flag: nil))
        let existing: ResourceClone? = configuration.clones?.first { $0.name == name }
        guard !parts.describesPrimitive, parts.group == nil,
            var clone: ResourceClone = try parts.clone(of: existing?.resource ?? name)
        else { throw CommandFailure(.usage, "expected [CLONE] and clone options as NAME=VALUE, such as clone-max=2") }
        if let existing, words.first.map({ Setting($0) != nil || $0 == "meta" }) ?? true { clone.name = existing.name }
        self.clone = clone
    }

    /// Refuses a resource agent that cannot promote, of which the commit only warns.
    func checkPromotion() throws(CommandFailure) {
        // The commit reports why an edit is invalid.
        guard let wanted: ClusterConfiguration = try? configuration.applying(.cloneResource(clone)) else { return }
        let report: CheckReport = try session.report(of: ChangeChecks(from: configuration, to: wanted, newSecrets: []))
        if let refusal: AdminFailure = report.refusal { throw CommandFailure(refusal) }
    }

    func suggestNotifications() {
        guard clone.notify != true,
            case .ocf(let agent)? = configuration.resources.first(where: { $0.name == clone.resource })?.kind,
            (try? session.query(.resourceAgent(agent)))?.actions.contains("notify") == true
        else { return }
        let remedy: String = "haven resource meta \(clone.name) notify=true"
        session.print("Its resource agent supports notifications; to enable them: \(remedy)")
    }

    func commit(force: Bool) throws(CommandFailure) {
        let unknown: Setting? = parts.meta.compactMap { Setting($0) }.first { Resource.metaAttributes[$0.name] == nil }
        if let unknown { throw CommandFailure(.usage, ResourceClone.options.unknown(unknown.name).description) }
        let members: [Resource] = parts.meta.isEmpty ? [] : try configuration.resources(named: [clone.resource])
        let changed: [Resource] = try members.map(parts.updating)
        try session.edit(changed.isEmpty ? .cloneResource(clone) : .replaceResources(changed, clone), force: force)
        session.note(parts.notes)
        if clone.promoted == nil, configuration.clone(of: clone.resource)?.promoted != nil {
            let remedy: String = "to undo that, run: haven resource promotable \(clone.name)"
            session.printError("Warning: \(clone.name) is no longer promotable, so no instance is promoted; \(remedy)")
        }
    }
}
