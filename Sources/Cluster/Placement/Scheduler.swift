import ClusterModel

/// One run of the scheduler; each concern has a file of its own.
///
/// Scores are Pacemaker's: those of a node add up, -INFINITY forbids and wins over INFINITY, and a negative sum means
/// "not here". What a resource follows is placed before it, and what follows it has a say in where it goes.
struct Scheduler {
    /// A colocation between items.
    struct Edge {
        /// Its position in the input; nil between members of a group.
        let constraint: Int?
        let follower: Int
        let followerRole: ResourceRole?
        let primary: Int
        let primaryRole: ResourceRole?
        let score: Score
        let hasInfluence: Bool
    }

    let input: SchedulerInput
    var items: [SchedulerItem] = []
    /// The items that are in no other.
    var tops: [Int] = []
    /// The item that constraints on a resource are about.
    var itemOf: [Int]
    /// Which nodes can take something.
    var isUsable: [Bool]
    var rows: ScoreRows
    var edges: [Edge] = []
    /// For each item, the edges to what it follows.
    var primaries: [[Int]] = []
    /// For each item, the edges from what follows it.
    var followers: [[Int]] = []
    /// For each item, when it is heard.
    var precedence: [Int] = []
    /// Which items are being asked what they prefer.
    var isSpeaking: [Bool] = []
    /// Which items run, or something in them.
    var isRunning: [Bool] = []
    /// How many primitives each node was given.
    var load: [Int]
    /// How much room each node has left, by kind; empty where room does not count.
    var roomLeft: [[Int]]
    /// For each clone, the location constraints on its promoted copies.
    var promotedLocations: [Int: [SchedulerLocation]] = [:]
    /// Whether dependents without influence are ignored even by a primary that does not run.
    var requiresInfluence: Bool = false
    /// Whether any colocation is without influence.
    var hasEdgesWithoutInfluence: Bool = false
    /// The nodes on which clones must have an instance, so that their dependents find capacity.
    var anchors: [CloneAnchor] = []
    /// The clone instances that an earlier run has placed, and that an order or a colocation then held back.
    var heldInstances: Set<HeldInstance> = []
    /// The clone instances that their own promotion would stop, each with the constraint that would do that.
    var withdrawnPromotions: [HeldInstance: ScheduleObstacle] = [:]
    /// How many items are being placed or asked, each because of the one before it.
    var depth = 0
    /// One of thousands must not exhaust the thread's stack.
    static let deepest = 100
    /// A clone, a copy, a group and a member, each placed by the one before it.
    static let levelsPerItem = 4
    /// What becomes of each item when all is carried out.
    var outcomes: [Outcome] = []
    var needs: [Need] = []
    /// For each item, the needs that it is first in.
    var waiting: [[Int]] = []

    /// What becomes of an item.
    struct Outcome {
        var isUp: Bool
        var role: ResourceRole
        var obstacle: ScheduleObstacle?
        /// Whether it cannot stop, because what has to stop before it cannot.
        var staysPut = false
        /// Whether it is left to the operator, and what should start before it does not.
        var isBehind = false
    }

    init(_ input: SchedulerInput) {
        self.input = input
        itemOf = Array(repeating: -1, count: input.resources.count)
        isUsable = Array(repeating: false, count: input.nodes.count)
        rows = ScoreRows(width: input.nodes.count)
        load = Array(repeating: 0, count: input.nodes.count)
        roomLeft =
            input.strategy == .default
            ? [] : input.nodes.map { $0.room + Array(repeating: 0, count: input.roomNames.count - $0.room.count) }
    }

    /// Decides everything; what follows only reads.
    init(deciding input: SchedulerInput) {
        self.init(input)
        run()
        avoidHeldInstances()
        withdrawSelfDefeatingPromotions()
        if input.strategy != .default { makeRoomForDependents() }
    }

    /// Places everything again, with what earlier runs have found out and with a change to that.
    func repeated(_ change: (inout Scheduler) -> Void) -> Scheduler {
        var other: Scheduler = Scheduler(input)
        (other.anchors, other.heldInstances, other.withdrawnPromotions) = (anchors, heldInstances, withdrawnPromotions)
        change(&other)
        other.run()
        return other
    }

    /// Decides everything.
    mutating func run() {
        buildItems()
        isRunning = items.indices.map { runs($0) }
        judgeNodes()
        prepareRows()
        weighLocations()
        weighHealth()
        weighPresence()
        weighFailures()
        connectColocations()
        for item in placingOrder() { place(item) }
        assert(load == countedLoad, "a resource was placed twice, or not taken back")
        carryOut()
    }

    /// What `load` must be.
    private var countedLoad: [Int] {
        items.reduce(into: Array(repeating: 0, count: load.count)) { counts, item in
            if item.kind == .primitive, let node: Int = item.node { counts[node] += 1 }
        }
    }

    /// Places an item, and what it follows before it.
    ///
    /// - Parameters:
    ///   - item: Which.
    ///   - preferred: Where a copy of a clone is kept if that is as good as anywhere.
    /// - Returns: Its node; that of the first member for a group, nil for a clone.
    @discardableResult
    mutating func place(_ item: Int, preferring preferred: Int? = nil) -> Int? {
        let parent = items[item].parent
        if parent >= 0, items[parent].progress == .open { place(parent) }
        guard items[item].progress == .open, depth < Self.deepest else { return items[item].node }
        depth += 1
        defer { depth -= 1 }
        items[item].progress = .underWay
        switch items[item].kind {
        case .primitive: placePrimitive(item, preferring: preferred)
        case .group: placeGroup(item, preferring: preferred)
        case .clone: placeClone(item)
        }
        items[item].progress = .done
        return items[item].node
    }

    private mutating func placeGroup(_ group: Int, preferring preferred: Int?) {
        handOver(group)
        for member in items[group].members { place(member, preferring: preferred) }
        guard let first = items[group].members.first else { return }
        items[group].node = items[first].node
        items[group].role = items[first].role
    }

    /// Takes back where an item was placed.
    mutating func unplace(_ item: Int) {
        for member in items[item].members { unplace(member) }
        if items[item].kind == .primitive, let node = items[item].node {
            load[node] -= 1
            takeRoom(for: item, on: node, times: -1)
        }
        items[item].node = nil
        items[item].role = .stopped
        items[item].progress = .open
    }

    /// The clone that an item is in, or is.
    func clone(around item: Int) -> Int? {
        var item = item
        while item >= 0 {
            if items[item].kind == .clone { return item }
            item = items[item].parent
        }
        return nil
    }

    private func runs(_ item: Int) -> Bool {
        !items[item].places.isEmpty || items[item].members.contains { runs($0) }
    }

    /// How the clone is copied; nil for anything else.
    func copying(_ item: Int) -> CloneSettings? {
        if case .clone(_, let settings) = input.resources[items[item].resource].shape { return settings }
        return nil
    }
}
