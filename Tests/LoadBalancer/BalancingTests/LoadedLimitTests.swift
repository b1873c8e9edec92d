import Balancing
import Testing

@Suite
struct LoadedLimitTests {
    /// The ramp of HAProxy's manual: never below `minconn`, `maxconn` from `fullconn` on.
    @Test(arguments: [(0, 100), (9_999, 999), (1000, 100), (1001, 100), (5000, 500), (10_000, 1000), (99_999, 1000)])
    func `The limit rises with the load from minconn to maxconn`(load: Int, limit: Int) {
        #expect(LoadedLimit.places(least: 100, most: 1000, load: load, full: 10_000) == limit)
    }

    @Test
    func `A tenth of the listener's clients is full load where nothing else is said`() {
        #expect(LoadedLimit.usualFull(maxConnections: 40_000) == 4000 && LoadedLimit.usualFull(maxConnections: 3) == 1)
    }
}
