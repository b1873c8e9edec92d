import ClusterModel
import Primitives
import ReplicatedState
import Testing

/// What a rise of the protocol level changes in the replicated state.
@Suite
struct UpgradeStateTests {
    @Test(arguments: [UInt8(2), 4, 5])
    func `Only a cluster from level 5 refuses unsafe stops by default`(level: UInt8) {
        var state = threeNodes()
        state.level = level
        let before = state.configuration
        _ = state.apply(Command(change: .raiseLevel(6), proposedAt: 0))
        #expect(state.refusesUnsafeStop == (level == 5) && state.configuration == before)
        state.configuration.properties.refusesUnsafeStop = level != 5
        #expect(state.refusesUnsafeStop == (level != 5))
    }

    @Test
    func `A standby counts from its beginning or from the upgrade`() {
        var state = threeNodes()
        state.level = 5
        func setStandby(_ index: Int, _ standby: Bool, at time: Int64) {
            var wanted = state.configuration
            wanted.nodes[index].standby = standby
            _ = state.apply(Command(change: .configure(expected: state.version, wanted), proposedAt: time))
        }
        setStandby(0, true, at: 1)
        _ = state.apply(Command(change: .raiseLevel(6), proposedAt: 2))
        setStandby(1, true, at: 3)
        #expect(state.inactiveSince == [n1: 2, n2: 3])
        setStandby(0, false, at: 4)
        #expect(state.inactiveSince == [n2: 3])
    }
}
