import Foundation

/// How much of the expensive simulations runs: a share in `make test`, everything in `make test-long`.
enum RunLength {
    static let isLong = ProcessInfo.processInfo.environment["HAVEN_LONG_TESTS"] != nil
}
