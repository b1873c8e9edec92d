public import ClusterModel
public import ConfigurationSchema

/// What an order is about, in Pacemaker's words.
public enum OrderWords {
    /// Reads an action.
    ///
    /// - Parameter text: Its name, in any spelling of its letters.
    /// - Returns: The action.
    /// - Throws: that there is none of that name.
    public static func action(_ text: String) throws(WordProblem) -> OrderAction {
        if let action = OrderAction(rawValue: text.lowercased()) { return action }
        throw WordProblem("action", "action cannot be \"\(text)\"", remedy: "use start, stop, promote or demote")
    }
}
