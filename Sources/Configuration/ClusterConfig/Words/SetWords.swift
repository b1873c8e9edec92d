public import ClusterModel
public import ConfigurationSchema

/// The sets of a constraint in pcs's words; those of an order have an action where those of a colocation have a role.
public enum SetWords {
    /// `set A B set C D sequential=false`.
    public static func text(_ sets: [ResourceSet], ofOrder isOrder: Bool) -> String {
        sets.map { set in
            (["set"] + set.resources + options(set, ofOrder: isOrder).map { "\($0.name)=\($0.value)" }).joined(
                separator: " "
            )
        }.joined(separator: " ")
    }

    /// Reads how much resources are to be apart.
    ///
    /// - Parameter text: A score.
    /// - Returns: A score above 0.
    /// - Throws: what is wrong with it.
    public static func weight(_ text: String) throws(WordProblem) -> Score {
        let score = try Values.score("score", text)
        if score > Score(0) { return score }
        let remedy = "use a positive score, such as 100 or INFINITY"
        throw WordProblem("score", "the score for keeping resources apart cannot be \(score)", remedy: remedy)
    }

    /// What a set says that differs from the defaults.
    static func options(_ set: ResourceSet, ofOrder isOrder: Bool) -> [Setting] {
        var result: [Setting] = []
        if !set.sequential { result.append(Setting(name: "sequential", value: "false")) }
        if set.requireAll == false { result.append(Setting(name: "require-all", value: "false")) }
        if isOrder, set.action != .start { result.append(Setting(name: "action", value: set.action.rawValue)) }
        if !isOrder, let role = set.role { result.append(Setting(name: "role", value: role.rawValue)) }
        return result
    }

    /// Reads `A B sequential=false set C D setoptions kind=Optional`, behind the first `set`.
    ///
    /// - Parameters:
    ///   - words: The words.
    ///   - isOrder: Whether they are those of an order.
    /// - Returns: The sets, and what stands behind `setoptions`.
    /// - Throws: everything that is wrong with the words.
    public static func parse(
        _ words: [String],
        ofOrder isOrder: Bool
    ) throws(WordProblems) -> (sets: [ResourceSet], options: [Setting]) {
        var gathering = Gathering()
        let parts = words.split(separator: "setoptions", maxSplits: 1, omittingEmptySubsequences: false)
        var sets: [ResourceSet] = []
        for part in (parts.first ?? []).split(separator: "set", omittingEmptySubsequences: false) {
            var set = ResourceSet([])
            for word in part {
                guard let setting = Setting(word) else {
                    set.resources.append(word)
                    continue
                }
                gathering.attempt { () throws(WordProblem) in try Self.set(setting, of: &set, ofOrder: isOrder) }
            }
            if set.resources.isEmpty {
                gathering.add("set", "a set has no resources", remedy: "for example: set Database Scheduler")
            }
            sets.append(set)
        }
        var options: [Setting] = []
        for word in parts.dropFirst().joined() {
            if let setting = Setting(word) {
                options.append(setting)
            } else {
                gathering.add(
                    word,
                    "\"\(word)\" is not of the form NAME=VALUE",
                    remedy: "put resources before setoptions"
                )
            }
        }
        try gathering.finish()
        return (sets, options)
    }

    static func set(_ setting: Setting, of set: inout ResourceSet, ofOrder isOrder: Bool) throws(WordProblem) {
        let (name, value) = (setting.name, setting.value)
        switch name {
        case "sequential": set.sequential = try Values.boolean(name, value)
        case "role" where !isOrder:
            set.role = ConstraintRole(word: value)
            if set.role != nil { return }
            let remedy =
                "use Promoted, or a constraint between two resources: haven constraint colocation add A with "
                + "Unpromoted B"
            throw WordProblem(name, "role cannot be \"\(value)\" in a set", remedy: remedy)
        case "require-all" where isOrder:
            let isWanted = try Values.boolean(name, value)
            set.requireAll = isWanted ? nil : false
        case "action" where isOrder: set.action = try OrderWords.action(value)
        case "kind", "symmetrical", "score", "id":
            throw WordProblem(name, "\(name) applies to the whole constraint", remedy: "put it after setoptions")
        default:
            let known = isOrder ? "sequential, require-all and action" : "sequential and role"
            throw WordProblem(name, "the set option \"\(name)\" is not supported here", remedy: "supported: \(known)")
        }
    }
}
