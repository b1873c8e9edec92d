import RuleLanguage
import Rules
import Synchronization

/// The variables and stick table entries of the client whose rules are running.
extension ClientFacts {
    /// The state of the client's stream or connection, which is created on first use.
    func state(ofConnection: Bool) -> RuleState? {
        guard let client: SlotPointer = subject?.client else { return nil }
        func existing(_ field: inout Unmanaged<RuleState>?) -> RuleState {
            if let state: RuleState = field?.takeUnretainedValue() { return state }
            let state: RuleState = spareStates.popLast() ?? RuleState()
            field = .passRetained(state)
            return state
        }
        guard !ofConnection, let stream: StreamPointer = client.pointee.stream else {
            return existing(&client.socket.pointee.ruleState)
        }
        return existing(&stream.pointee.ruleState)
    }

    func variables(ofConnection: Bool, creating: Bool) -> Variables? {
        if creating { return state(ofConnection: ofConnection)?.variables }
        guard let client: SlotPointer = subject?.client else { return nil }
        let state: Unmanaged<RuleState>? =
            ofConnection ? client.socket.pointee.ruleState : client.pointee.stream?.pointee.ruleState
        return state?.takeUnretainedValue().variables
    }

    private func table(_ number: Int32) -> CounterTable? { subject?.routes.book?.counterTable(number) }

    func counterTable(named name: [UInt8], or owner: Int32) -> (number: Int32, shape: CounterKeyShape)? {
        guard let number: Int32 = name.isEmpty ? owner : number(ofOwnerNamed: name.span) else { return nil }
        return table(number).map { (number, $0.shape) }
    }

    func track(_ key: Span<UInt8>, table number: Int32, as tracker: Int) {
        guard let now: Int64 = subject?.now, let table: CounterTable = table(number),
            let state: RuleState = state(ofConnection: false), state.trackers[tracker] == nil,
            let entry: CounterStore.Entry = table.store.withLock({ $0.track(key, now: now) })
        else { return }
        state.trackers[tracker] = RuleState.Tracker(table: table, entry: entry)
        state.countedRequests &= ~(1 << tracker)
    }

    func countRequest() {
        guard let subject, let state: RuleState = state(ofConnection: false) else { return }
        for index in 0..<RuleLimits.trackers where state.countedRequests & 1 << index == 0 {
            subject.client.tracker(index)?.add(1, to: .requests, now: subject.now)
            state.countedRequests |= 1 << index
        }
    }

    func count(_ operation: CounterOperation, tracker index: Int, table number: Int32?) -> Int64? {
        guard let subject, let tracker: RuleState.Tracker = subject.client.tracker(index) else { return nil }
        guard let number, let other: CounterTable = table(number), other !== tracker.table else {
            return tracker.table.store.withLock { $0.perform(operation, on: tracker.entry, now: subject.now) }
        }
        let key: [UInt8] = tracker.table.store.withLock { $0.key(of: tracker.entry) }
        return count(operation, key: key.span, table: number)
    }

    func count(_ operation: CounterOperation, key: Span<UInt8>, table number: Int32) -> Int64? {
        guard let now: Int64 = subject?.now, let table: CounterTable = table(number) else { return nil }
        return table.store.withLock { $0.perform(operation, key: key, now: now) }
    }
}
