import ClusterModel
public import ConfigurationSchema

/// How much room a node has or a resource needs, in words such as `memory=2048`.
public enum UtilizationWords {
    /// The words, by name.
    public static func settings(_ utilization: [String: Int]?) -> [Setting] {
        (utilization ?? [:]).sorted { $0.key < $1.key }.map { Setting(name: $0.key, value: "\($0.value)") }
    }

    /// Reads words; an empty value is 0, which takes a kind away.
    ///
    /// - Throws: everything that is wrong with the words.
    public static func parse(_ settings: [Setting]) throws(WordProblems) -> [String: Int] {
        var gathering = Gathering()
        let range = 0...ConfigurationLimits.room.upperBound
        var result: [String: Int] = [:]
        for setting in settings {
            let text = setting.value.isEmpty ? "0" : setting.value
            result[setting.name] = gathering.attempt { () throws(WordProblem) in
                try Values.integer(setting.name, text, range)
            }
        }
        try gathering.finish()
        return result
    }
}
