import Simulation
import Testing

@Suite
struct RequestTests {
    @Test
    func `Operators send requests in trials`() {
        #expect((1...8).contains { Trial(seed: $0, nodes: 3, mode: .safety, seconds: 20).run().responses > 0 })
    }
}
