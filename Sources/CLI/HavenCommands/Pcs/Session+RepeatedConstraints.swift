import AdminAPI
import ClusterModel

extension Session {
    /// Adds a constraint; one that is in force already is a note.
    func add(constraint edit: ConfigurationEdit, force: Bool) throws(CommandFailure) {
        func repetition() throws(CommandFailure) -> (RepeatedConstraint, changesNames: Bool)? {
            let current: ClusterConfiguration = try configuration().0
            return RepeatedConstraint(edit, in: current).map { ($0, $0.configuration != current) }
        }
        var found: (RepeatedConstraint, changesNames: Bool)? = try repetition()
        if found != nil {
            try awaitPendingChanges()
            found = try repetition()
        }
        guard let (repeated, changesNames) = found else {
            return try conclude(try submit(edit, expected: nil, force: force))
        }
        // An older leader refuses to let the constraint follow the group, and it stays in force all the same.
        if changesNames, case .failed(let failure) = try submit(edit, expected: nil, force: force),
            failure.kind != .refused
        {
            throw CommandFailure(failure)
        }
        note(["the constraint is already in force as \(repeated.id)"])
    }
}
