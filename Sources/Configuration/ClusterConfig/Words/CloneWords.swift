public import ClusterModel
import ConfigurationSchema
public import Primitives

/// How a resource is cloned, in the words of pcs: `[NAME] clone-max=2`.
public enum CloneWords {
    /// Reads what follows `resource clone RESOURCE`.
    ///
    /// - Parameters:
    ///   - resource: The resource that is copied.
    ///   - words: The clone's name, where it shall not be pcs's, and options.
    ///   - isPromotable: Whether one of the copies is promoted.
    /// - Returns: The clone.
    /// - Throws: All that is wrong with the words.
    public static func parse(
        resource: ResourceName,
        words: [String],
        isPromotable: Bool = false
    ) throws(WordProblems) -> ResourceClone {
        var gathering = Gathering()
        var clone = ResourceClone(of: resource, promoted: isPromotable ? 1 : nil)
        for (index, word) in words.enumerated() {
            if let setting = Setting(word) {
                gathering.attempt { () throws(WordProblem) in try set(setting, of: &clone) }
            } else if word == "meta" {
                // As pcs has it before options.
                continue
            } else if index == 0 {
                clone.name = word
            } else {
                gathering.add(word, "\"\(word)\" is no option of a clone", remedy: "give NAME=VALUE")
            }
        }
        try gathering.finish()
        return clone
    }

    /// Cuts the words of `resource create NAME AGENT …` where the clone begins.
    ///
    /// - Returns: What describes the resource, and what describes its clone (nil where there is none) with whether one of
    ///   the copies is promoted.
    public static func split(_ words: [String]) -> (resource: [String], clone: [String]?, isPromotable: Bool) {
        guard let at = words.firstIndex(where: { ["clone", "promotable"].contains($0) }) else {
            return (words, nil, false)
        }
        return (Array(words[..<at]), Array(words[(at + 1)...]), words[at] == "promotable")
    }

    static func set(_ setting: Setting, of clone: inout ResourceClone) throws(WordProblem) {
        if setting.value.isEmpty, reset(setting.name, of: &clone) { return }
        switch setting.name {
        case "clone-max": clone.maximum = try number(setting)
        case "clone-min": clone.minimum = try number(setting)
        case "clone-node-max": clone.maximumPerNode = try number(setting)
        case "promoted-max", "master-max": clone.promoted = try number(setting)
        case "promoted-node-max", "master-node-max": try checkPromotedPerNode(setting)
        case "notify": clone.notify = try Values.boolean(setting.name, setting.value) ? true : nil
        case "ordered": clone.ordered = try Values.boolean(setting.name, setting.value) ? true : nil
        case "globally-unique": clone.unique = try Values.boolean(setting.name, setting.value) ? true : nil
        case "interleave": clone.interleave = try Values.boolean(setting.name, setting.value) ? nil : false
        default:
            let remedy = NearestName.remedy(setting.name, among: names, what: "options")
            throw WordProblem(setting.name, "a clone has no option \"\(setting.name)\"", remedy: remedy)
        }
    }

    /// The options that there are, in today's words.
    static let names = [
        "clone-max", "clone-min", "clone-node-max", "globally-unique", "interleave", "notify", "ordered",
        "promoted-max", "promoted-node-max",
    ]

    /// Whether a clone has this option, also by a name that Pacemaker used earlier.
    static func isOption(_ name: String) -> Bool { (names + ["master-max", "master-node-max"]).contains(name) }

    /// A promotable clone has one instance on a node, so every limit from 1 up holds and nothing is stored.
    private static func checkPromotedPerNode(_ setting: Setting) throws(WordProblem) {
        if setting.value.isEmpty || Int(setting.value) ?? 0 >= 1 { return }
        let remedy: String = "give 1 or more; to promote no instance, set target-role=Unpromoted"
        throw WordProblem(setting.name, "\(setting.name) cannot be \"\(setting.value)\"", remedy: remedy)
    }

    /// Takes an option back to its default; false for one that has none.
    private static func reset(_ name: String, of clone: inout ResourceClone) -> Bool {
        switch name {
        case "clone-max": clone.maximum = nil
        case "clone-min": clone.minimum = nil
        case "clone-node-max": clone.maximumPerNode = nil
        case "promoted-max", "master-max": if clone.promoted != nil { clone.promoted = 1 }
        case "notify": clone.notify = nil
        case "ordered": clone.ordered = nil
        case "interleave": clone.interleave = nil
        default: return false
        }
        return true
    }

    private static func number(_ setting: Setting) throws(WordProblem) -> Int {
        try Values.integer(setting.name, setting.value, 1...ConfigurationLimits.nodes)
    }

    /// The options that differ from the defaults.
    public static func settings(_ clone: ResourceClone) -> [Setting] {
        let numbers = [
            ("clone-max", clone.maximum), ("clone-min", clone.minimum), ("clone-node-max", clone.maximumPerNode),
            ("promoted-max", clone.promoted),
        ]
        let flags = [
            ("globally-unique", clone.unique), ("notify", clone.notify), ("ordered", clone.ordered),
            ("interleave", clone.interleave),
        ]
        return numbers.compactMap { name, value in value.map { Setting(name: name, value: "\($0)") } }
            + flags.compactMap { name, value in value.map { Setting(name: name, value: "\($0)") } }
    }
}
