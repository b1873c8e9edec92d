extension Bool {
    /// Reads yes or no in any of Pacemaker's spellings, such as `on` and `0` (crm_str_to_boolean); nil for other words.
    public init?(word: some StringProtocol) {
        switch word.lowercased() {
        case "true", "on", "yes", "y", "1": self = true
        case "false", "off", "no", "n", "0": self = false
        default: return nil
        }
    }
}
