import Simulation
import Testing

@Suite
struct RequestTests {
    @Test
    func `Operators send requests only from the first request seed on`() {
        func responses(from first: UInt64) -> Int {
            (first..<first + 4).reduce(0) { $0 + Trial(seed: $1, nodes: 3, mode: .safety, seconds: 20).run().responses }
        }
        #expect(responses(from: Trial.firstRequestSeed) > 0)
        #expect(responses(from: Trial.firstRequestSeed - 4) == 0)
    }
}
