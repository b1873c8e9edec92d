public import Primitives

/// Which of two resources starts first, and stops last, wherever both run; or which other action comes first.
public struct OrderConstraint: Hashable, Codable, Sendable {
    /// Its unique name.
    public var id: String
    /// The resource that starts first.
    public var first: ResourceName
    /// The resource that starts after it.
    public var then: ResourceName
    /// The group that `first` stands for; nil if the constraint names the resource itself.
    public var firstGroup: ResourceName?
    /// The group that `then` stands for, or nil.
    public var thenGroup: ResourceName?
    /// How binding it is.
    public var kind: OrderKind
    /// Whether they stop in reverse order, and a mandatory one holds for what runs already; default true.
    ///
    /// Without effect for `OrderKind.serialize`.
    public var symmetrical: Bool
    /// Other resources of which any will do in the place of `first`; only a set says that (`ResourceSet.requireAll`).
    public internal(set) var alternatives: [ResourceName] = []

    /// The role of `firstAction`: `promoted` has the second wait until a copy of the first is promoted; nil until it runs.
    public var firstRole: ConstraintRole?
    /// The role of `thenAction`: `promoted` has the second only promoted after the first, and started at any time.
    public var thenRole: ConstraintRole?

    /// Pacemaker's require-all: false makes any running instance of the first clone enough, even if the second clone is
    /// interleaved; nil otherwise.
    public var requireAll: Bool?

    /// True where the end of the role, or of the resource, is meant; nil otherwise.
    private var firstEnds: Bool?
    private var thenEnds: Bool?

    /// What is stored: alternatives belong to the set that they come from.
    private enum CodingKeys: String, CodingKey {
        case id, first, then, kind, symmetrical, firstRole, thenRole, firstEnds, thenEnds, requireAll
        case firstGroup, thenGroup
    }

    /// Pacemaker's first-action.
    public var firstAction: OrderAction {
        get { OrderAction(firstRole, ends: firstEnds == true) }
        set { (firstRole, firstEnds) = (newValue.role, newValue.ends ? true : nil) }
    }

    /// Pacemaker's then-action.
    public var thenAction: OrderAction {
        get { OrderAction(thenRole, ends: thenEnds == true) }
        set { (thenRole, thenEnds) = (newValue.role, newValue.ends ? true : nil) }
    }

    /// Whether both of its actions are starts or promotions; see `StepOrder` for others.
    public var isAboutStarts: Bool { !firstAction.ends && !thenAction.ends }

    /// What it says too if it is symmetrical: the reverse actions in reverse order.
    public var reversed: OrderConstraint {
        var result = self
        (result.first, result.then) = (then, first)
        (result.firstGroup, result.thenGroup) = (thenGroup, firstGroup)
        (result.firstAction, result.thenAction) = (thenAction.reverse, firstAction.reverse)
        return result
    }

    /// The same as an order of starts, where there is one that says as much: what stops first starts last.
    public var normalized: OrderConstraint {
        if firstAction.ends, thenAction.ends, symmetrical, requireAll == nil { return reversed }
        var result = self
        if kind == .serialize { (result.firstEnds, result.thenEnds) = (nil, nil) }
        return result
    }

    /// The resources of which one has to start first.
    public var firsts: [ResourceName] { [first] + alternatives }

    /// States an order.
    public init(
        id: String,
        first: ResourceName,
        then: ResourceName,
        kind: OrderKind = .mandatory,
        symmetrical: Bool = true
    ) {
        self.id = id
        self.first = first
        self.then = then
        self.kind = kind
        self.symmetrical = symmetrical
    }

    /// What has to start first, in words: `Database`, `Database or Cache`, or `Database:promoted`.
    public var firstText: String { firsts.map { UnitName.part(of: $0, firstRole) }.joined(separator: " or ") }

    /// What it joins.
    public var pair: [ResourceName] { [UnitName.part(of: first, firstRole), UnitName.part(of: then, thenRole)] }

    /// Its actions with their resources: two orders of the same say the same, or contradict each other.
    public var steps: [String] { ["\(firstAction.rawValue) \(first)", "\(thenAction.rawValue) \(then)"] }

    /// The id that it gets from an operator who gives none, as pcs makes it.
    public var usualID: String {
        let names = [(first, firstAction), (then, thenAction)].map { name, action in
            switch action {
            case .start: name
            case .promote: "\(name)-promoted"
            case .stop, .demote: "\(name)-\(action.rawValue)"
            }
        }
        return "order-\(names[0])-\(names[1])-\(kind.rawValue.lowercased())"
    }
}

/// How binding an order is, in Pacemaker's words.
public enum OrderKind: String, Hashable, Codable, Sendable, CaseIterable {
    /// The second runs only while the first does.
    case mandatory = "Mandatory"
    /// It matters only when both are started, or both are stopped, at the same time.
    case optional = "Optional"
    /// They are never started or stopped at the same time; it does not matter which comes first.
    case serialize = "Serialize"

    /// Reads a kind in any spelling of its letters, as Pacemaker does; nil for anything else.
    public init?(word: String) {
        let known = Self.allCases.first { $0.rawValue.lowercased() == word.lowercased() }
        guard let known else { return nil }
        self = known
    }
}
