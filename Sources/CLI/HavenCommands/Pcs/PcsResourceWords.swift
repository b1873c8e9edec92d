import ClusterConfig
import ClusterModel
import ConfigurationSchema
import Primitives

/// Sorts the arguments of `resource create`, `update`, `meta` and `clone` into what describes the resource, its clone
/// and its group, and removes what only Pacemaker needs.
struct PcsResourceWords {
    /// How a resource is cloned; the raw value is the keyword.
    enum CloneKind: String {
        case clone
        case promotable
        /// The promotable clone of pcs 0.9, which is named `RESOURCE-master`.
        case master
    }

    /// What the command allows besides parameters, operations and meta attributes.
    enum Context {
        /// A new resource, which the keywords or a flag may clone or group.
        case create(flag: CloneKind?)
        /// An existing resource, addressed by its own name or by that of its group or clone.
        case update(isCloned: Bool, isContainer: Bool)
    }

    private enum Section {
        case parameters
        case operations
        case meta
        case clone
    }

    private let context: Context
    private var section: Section = .parameters
    private var parameters: [String] = []
    /// Settings that follow `op` without an operation's name; `ResourceWords` reports them.
    private var strays: [String] = []
    private var operations: [PcsOperation] = []
    private var metaSettings: [Setting] = []
    private var cloneName: String?
    private(set) var cloneKind: CloneKind?
    /// The clone options, as `NAME=VALUE`.
    private var cloneOptions: [String] = []
    /// The meta attributes, as `NAME=VALUE`.
    private(set) var meta: [String] = []
    private(set) var group: String?
    /// The meta attribute `ordered` of a group, if it is given.
    private(set) var isGroupOrdered: Bool?
    private(set) var place: GroupPlace = .end
    private(set) var notes: [String] = []

    init(_ words: [String], _ context: Context) throws(CommandFailure) {
        self.context = context
        if case .create(let flag) = context { cloneKind = flag }
        var rest: ArraySlice<String> = words[...]
        while let word: String = rest.popFirst() {
            if let setting: Setting = Setting(word) {
                add(setting)
            } else if try !take(keyword: word, &rest) {
                add(name: word)
            }
        }
        for index in operations.indices { metaSettings += try operations[index].translate(notes: &notes) }
        notes += PcsOperation.notes(onRepeatsIn: operations)
        for setting in metaSettings { try translate(meta: setting) }
    }

    /// Reads the changes to an existing resource, group or clone.
    init(_ words: [String], updating name: String, in configuration: ClusterConfiguration) throws(CommandFailure) {
        let isResource: Bool = configuration.resources.contains { $0.name == name }
        try self.init(words, .update(isCloned: configuration.clone(addressedBy: name) != nil, isContainer: !isResource))
    }

    /// The clone options for an existing clone.
    func cloneChanges(to clone: ResourceClone?) -> [String] {
        (cloneKind == .promotable && clone?.promoted == nil ? ["promoted-max=1"] : []) + cloneOptions
    }

    /// An existing clone with these options; nil if it does not change.
    func changed(_ clone: ResourceClone?) throws(CommandFailure) -> ResourceClone? {
        guard var changed: ResourceClone = clone else { return nil }
        do throws(WordProblem) {
            for setting in cloneChanges(to: clone).compactMap({ Setting($0) }) {
                try ResourceClone.options.apply(setting, to: &changed, bare: .seconds)
            }
        } catch {
            throw CommandFailure(.usage, error.description)
        }
        return changed == clone ? nil : changed
    }

    /// The new clone of a resource or group; nil if none is asked for.
    func clone(of resource: ResourceName) throws(CommandFailure) -> ResourceClone? {
        guard let cloneKind else { return nil }
        let name: String? = cloneName ?? (cloneKind == .master ? "\(resource)-master" : nil)
        return try Words.reading { () throws(WordProblems) in
            let words: [String] = (name.map { [$0] } ?? []) + cloneOptions
            return try CloneWords.parse(resource: resource, words: words, isPromotable: cloneKind != .clone)
        }
    }

    /// The arguments for `ResourceWords`.
    var resource: [String] {
        let operationWords: [String] = strays + operations.flatMap(\.words)
        return parameters + (operationWords.isEmpty ? [] : ["op"] + operationWords) + ["meta"] + meta
    }

    /// An existing resource with these parameters, operations and meta attributes.
    func updating(_ present: Resource) throws(CommandFailure) -> Resource {
        var changed: Resource = try Words.reading { () throws(WordProblems) in
            try ResourceWords.update(present, words: resource)
        }
        for operation in operations { operation.resume(in: &changed) }
        return changed
    }

    /// Whether there are parameters or operations, which only a single resource can take.
    var describesPrimitive: Bool { !parameters.isEmpty || !strays.isEmpty || !operations.isEmpty }

    private mutating func take(keyword: String, _ rest: inout ArraySlice<String>) throws(CommandFailure) -> Bool {
        if keyword == "meta", section == .clone { return true }
        if let next: Section = ["op": .operations, "meta": .meta, "params": .parameters][keyword] {
            section = next
            return true
        }
        guard case .create = context else { return false }
        if let kind: CloneKind = CloneKind(rawValue: keyword) {
            (cloneKind, section) = (kind, .clone)
            return true
        }
        if keyword == "bundle" {
            let remedy: String = "run the container itself as a resource, with ocf:heartbeat:podman or docker"
            throw CommandFailure(.usage, "bundles are not supported; \(remedy)")
        }
        guard keyword == "group" || (group != nil && ["before", "after"].contains(keyword)) else { return false }
        guard let name: String = rest.popFirst() else { throw CommandFailure(.usage, "\(keyword) needs a name") }
        if keyword == "group" { group = name } else { place = keyword == "before" ? .before(name) : .after(name) }
        return true
    }

    private mutating func add(name: String) {
        if section == .operations {
            operations.append(PcsOperation(name: name))
        } else if section == .clone, cloneName == nil {
            cloneName = name
        } else {
            parameters.append(name)
        }
    }

    private mutating func add(_ setting: Setting) {
        if section == .meta || section == .clone || isMisplacedMeta(setting.name) {
            metaSettings.append(setting)
        } else if section == .parameters {
            parameters.append("\(setting.name)=\(setting.value)")
        } else if operations.isEmpty {
            strays.append("\(setting.name)=\(setting.value)")
        } else {
            operations[operations.count - 1].settings.append(setting)
        }
    }

    /// After `--clone`, and for a group or a clone, pcs takes meta attributes without the keyword.
    private func isMisplacedMeta(_ name: String) -> Bool {
        let isAttribute: Bool = Resource.metaAttributes[name] != nil
        switch context {
        case .create(let flag):
            // An agent may well have a parameter named priority, but none has a hyphen in it.
            return flag != nil && (Self.isCloneOption(name) || (isAttribute && name.contains("-")))
        case .update(_, let isContainer): return isContainer && (Self.isCloneOption(name) || isAttribute)
        }
    }

    private static func isCloneOption(_ name: String) -> Bool {
        name == "promotable" || ResourceClone.options[name] != nil
    }

    private var isGroup: Bool {
        if case .update(isCloned: false, isContainer: true) = context { true } else { false }
    }

    private var isCloned: Bool {
        if case .update(let isCloned, _) = context { return isCloned }
        return cloneKind != nil
    }

    private mutating func translate(meta setting: Setting) throws(CommandFailure) {
        let word: String = "\(setting.name)=\(setting.value)"
        let flag: Bool? = Bool(word: setting.value)
        switch setting.name {
        case "promotable" where isCloned: try translate(promotable: try Words.boolean(setting.name, setting.value))
        case let name where Self.isCloneOption(name) && isCloned: cloneOptions.append(word)
        case "ordered" where isGroup:
            isGroupOrdered = try setting.value.isEmpty ? true : Words.boolean(setting.name, setting.value)
        case "ordered" where flag == false:
            throw CommandFailure(.usage, "\(word) applies to a group or a clone: haven resource meta GROUP \(word)")
        case "collocated" where flag == false:
            let remedy: String = "use separate resources with order constraints"
            throw CommandFailure(.usage, "the members of a group are always colocated; \(remedy)")
        case "ordered", "collocated": notes.append("\(word) is not stored: it is the default of a group")
        case let name where Self.isCloneOption(name):
            notes.append("\(word) is ignored, because it applies only to a clone; pass it to haven resource clone")
        case "maintenance":
            meta.append(
                setting.value.isEmpty ? "is-managed=" : "is-managed=\(try !Words.boolean(setting.name, setting.value))"
            )
        case "allow-migrate":
            if flag == true { notes.append("\(word) is ignored: a move stops the resource and starts it again") }
        case "container-attribute-target", "description": notes.append("\(setting.name) is not stored")
        case "requires" where setting.value == "unfencing":
            throw CommandFailure(
                .usage,
                "unfencing is not supported, because nodes are powered off; use requires=fencing"
            )
        case "remote-node", "remote-addr", "remote-port", "remote-connect-timeout":
            let remedy: String = "add the guest as a node: haven node add NODE=ADDRESS --role satellite"
            throw CommandFailure(.usage, "guest nodes (\(setting.name)) are not supported; \(remedy)")
        default: meta.append(word)
        }
    }

    private mutating func translate(promotable: Bool) throws(CommandFailure) {
        if promotable {
            if cloneKind != .master { cloneKind = .promotable }
        } else if case .update = context {
            throw CommandFailure(.usage, "to make a clone unpromotable, run: haven resource clone RESOURCE")
        }
    }
}
