public import LoadBalancerModel
import Primitives

extension ListenerWords {
    /// What says more about an option, and means nothing without it.
    private static let details: [String: [String]] = [
        "httpchk": ["httpchk-host", "expect-status", "http-check"],
        "stick": ["stick-table"],
    ]

    /// Reads `name=value …` into a listener that is there: what is not named stays as it is, its servers, too.
    ///
    /// - Parameters:
    ///   - listener: The listener as it is.
    ///   - words: The options that change, as for `parse`.
    ///   - unset: Options that go back to their defaults, each with those that mean nothing without it.
    /// - Returns: The listener as it shall be.
    /// - Throws: Everything that is wrong with the words, or with what comes of them.
    public static func change(
        _ listener: Listener,
        words: [String],
        unset: [String] = []
    ) throws(WordProblems) -> Listener {
        var gathering = Gathering()
        let given = settings(words, &gathering)
        for name in unset {
            if !known.contains(name) {
                let remedy = NearestName.remedy(name, among: known, what: "options")
                gathering.add(name, "there is no option \"\(name)\"", remedy: remedy)
            } else if given.contains(where: { $0.name == name }) {
                gathering.add(name, "\"\(name)\" is given and unset", remedy: "leave out one of both")
            }
        }
        var gone = Set(given.map(\.name) + unset + unset.flatMap { details[$0] ?? [] })
        let present = settings(listener)
        // Without its last certificate the listener does not encrypt, and the rest about that goes, too.
        let encrypts = (present.filter { !gone.contains($0.name) } + given).contains {
            ListenerTLSWords.sources.contains($0.name)
        }
        if !encrypts, !gone.isDisjoint(with: ListenerTLSWords.sources) { gone.formUnion(ListenerTLSWords.known) }
        let all = present.filter { !gone.contains($0.name) } + given
        // What says more about an option is read after it.
        let places = Dictionary(known.enumerated().map { ($1, $0) }, uniquingKeysWith: min)
        let sorted = all.sorted { places[$0.name, default: .max] < places[$1.name, default: .max] }
        var changed = read(name: listener.name, settings: sorted, bare: .milliseconds, &gathering)
        try gathering.finish()
        changed.servers = listener.servers
        return changed
    }
}
