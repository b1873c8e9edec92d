extension Collection<String> {
    /// Names the first few, as in `api, images and 3 more`.
    public func listed(atMost limit: Int = 3) -> String {
        prefix(limit).joined(separator: ", ") + (count > limit ? " and \(count - limit) more" : "")
    }
}
