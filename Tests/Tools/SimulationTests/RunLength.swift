import Foundation

/// How much of the expensive simulations runs: a share in `make test`, everything in `make test-long`.
enum RunLength {
    static let isLong = ProcessInfo.processInfo.environment["HAVEN_LONG_TESTS"] != nil

    /// Every fourth seed, or all of them in a long run.
    static func share(of seeds: [UInt64]) -> [UInt64] {
        isLong ? seeds : stride(from: 0, to: seeds.count, by: 4).map { seeds[$0] }
    }
}
