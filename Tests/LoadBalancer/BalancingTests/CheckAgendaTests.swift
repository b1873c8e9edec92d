import Balancing
import Primitives
import Testing

@Suite
struct CheckAgendaTests {
    @Test
    func `What is due comes out in the order of its time`() {
        var generator = SeededGenerator(seed: 7)
        var agenda = CheckAgenda<Int>()
        let times = (0..<500).map { _ in Int64.random(in: 0..<1000, using: &generator) }
        for (key, time) in times.enumerated() { agenda.add(key, at: .zero + .milliseconds(time)) }
        var taken: [Int64] = []
        for now in stride(from: Int64(0), through: 1000, by: 100) {
            let due = Instant.zero + .milliseconds(now)
            while let (at, key) = agenda.take(now: due) {
                #expect(at == .zero + .milliseconds(times[key]))
                taken.append(times[key])
            }
            #expect(agenda.next.map { $0 > due } ?? true)
            #expect(agenda.count == times.count { $0 > now })
        }
        #expect(taken == times.sorted())
    }
}
