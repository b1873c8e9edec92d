import ArgumentParser

extension Range<UInt64> {
    /// Reads `FIRST..+COUNT`, or one seed.
    init(seeds: String) throws {
        let parts: [UInt64?] = seeds.split(separator: "..+").map { UInt64($0) }
        guard (1...2).contains(parts.count), let first = parts[0], let count = parts.count == 1 ? 1 : parts[1],
            (1...1_000_000).contains(count), first < 1 << 60
        else { throw ValidationError("seeds are FIRST..+COUNT, such as 1..+500, with at most a million") }
        self = first..<first + count
    }
}
