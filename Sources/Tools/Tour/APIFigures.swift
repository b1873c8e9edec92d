/// Turns the records of the API service's clients into figures.
///
/// Times are nanoseconds of the lab's shared clock.
enum APIFigures {
    /// The POST requests up to the first one that began after `end`; nil while one of them is still in flight.
    static func posts(_ records: [ProbeRecord], until end: Int64) -> [ProbeRecord]? {
        guard let last = records.filter({ $0.began > end }).map(\.session).min() else { return nil }
        let posts: [ProbeRecord] = records.filter { $0.session <= last }
        return posts.count == last + 1 ? posts : nil
    }

    /// How many milliseconds longer the slowest request took than its server worked on it.
    static func longestDelay(_ posts: [ProbeRecord]) -> Double? {
        posts.map { Double($0.ended - $0.began) / 1e6 - Double(APIService.workMilliseconds) }.max()
    }

    /// The connections that failed, or that got no answer after `moment`.
    static func connectionsCut(_ records: [ProbeRecord], aliveAfter moment: Int64) -> Int {
        (0..<APIService.connections).count { number in
            let own: [ProbeRecord] = records.filter { $0.session == number }
            return !own.allSatisfy(\.isGood) || !own.contains { $0.ended > moment }
        }
    }

    /// Milliseconds from the takeover until every waiting connection had ended; nil if one still waits.
    static func resetDelay(_ records: [ProbeRecord], takeover: Int64) -> Double? {
        let ends: [Int64] = records.filter { !$0.isGood }.map(\.ended)
        guard ends.count == APIService.connections, let last = ends.max() else { return nil }
        return max(0, Double(last - takeover) / 1e6)
    }
}
