public import ClusterModel
public import ConfigurationSchema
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
                gathering.attempt { () throws(WordProblem) in
                    try ResourceClone.options.apply(setting, to: &clone, bare: .seconds)
                }
            } else if word == "meta" {
                // As pcs has it before options.
                continue
            } else if index == 0 {
                clone.name = word
            } else {
                gathering.add(word, "\"\(word)\" is not a clone option", remedy: "use NAME=VALUE")
            }
        }
        try gathering.finish()
        return clone
    }

    /// The options that differ from the defaults.
    public static func settings(_ clone: ResourceClone) -> [Setting] { ResourceClone.options.settings(of: clone) }
}
