public import LoadBalancerModel

extension TableQuery {
    /// The most filters of one command, as in HAProxy.
    private static let mostFilters: Int = 4

    /// Reads the words after `show table` or `clear table`.
    init(arguments: [String], clears: Bool) throws(RuntimeError) {
        var rest: ArraySlice<String> = arguments[...]
        self.init(table: rest.popFirst())
        self.clears = clears
        if clears, table == nil {
            throw RuntimeError(
                "Required arguments: <table> \"data.<store_data_type>\" <operator> <value> or <table> key <key>"
            )
        }
        if rest.first == "key" {
            guard rest.count == 2 else { throw RuntimeError("Key value expected") }
            key = rest.last
            return
        }
        while let word: String = rest.popFirst() {
            guard word.hasPrefix("data."), filters.count < Self.mostFilters else {
                throw RuntimeError(
                    "Optional argument only supports \"data.<store_data_type>\" <operator> <value> and key <key>"
                )
            }
            guard let comparison: Filter.Comparison = rest.popFirst().flatMap(Filter.Comparison.init) else {
                throw RuntimeError("Require an operator among \"eq\", \"ne\", \"le\", \"ge\", \"lt\", \"gt\"")
            }
            guard let value: Int64 = rest.popFirst().flatMap({ Int64($0) }) else {
                throw RuntimeError("Require a valid integer value to compare against")
            }
            filters.append(Filter(counter: String(word.dropFirst("data.".count)), comparison: comparison, value: value))
        }
    }
}

extension TableUsage {
    /// The line with which `show table` introduces it.
    public var heading: String { "# table: \(name), type: \(type), size:\(size), used:\(used)" }
}
