import LoadBalancerModel
import Primitives
import RuleLanguage

/// Edits of pools, and of the files and user lists that rules read.
extension ClusterConfiguration {
    /// Keeps listeners before pools, as a cluster file has them.
    mutating func createListener(_ listener: Listener) throws(EditError) {
        if let other: Listener = self.listener(named: listener.name) {
            throw .exists(other.isPool ? .pool : .listener, listener.name)
        }
        let firstPool: Int? = listener.isPool ? nil : listeners.firstIndex(where: \.isPool)
        listeners.insert(keepingKey(listener), at: firstPool ?? listeners.count)
    }

    mutating func storeListener(_ listener: Listener, files: [RuleFile]) throws(EditError) {
        storeFiles(files)
        guard self.listener(named: listener.name) != nil else { return try createListener(listener) }
        try replace(keepingDrains(keepingKey(listener)), in: \.listeners)
    }

    mutating func deleteListener(_ name: String) throws(EditError) {
        let removed: Listener = listeners.remove(at: try position(of: name, in: listeners))
        let files: [RuleFile] = ruleFiles ?? []
        try checkUnused(removed.isPool ? .pool : .listener, name) { listener in
            listener.rules?.defaultBackend == name || listener.parsedRules?.references.pools.contains(name) == true
                || (removed.takesRoutedRequests && listener.routesByMap(to: name, files: files))
        }
    }

    mutating func storeFiles(_ files: [RuleFile]) {
        for file in files { ruleFiles.orEmpty.store(file, by: \.path) }
    }

    mutating func removeFile(_ path: String) throws(EditError) {
        let files: [RuleFile] = ruleFiles ?? []
        guard files.contains(where: { $0.path == path }) else { throw .unknown(.file, path, known: files.map(\.path)) }
        try checkUnused(.file, path) { $0.parsedRules?.references.files.contains(path) == true }
        ruleFiles = files.count == 1 ? nil : files.filter { $0.path != path }
    }

    mutating func storeUser(_ user: UserList.User, in name: String) throws(EditError) {
        let user: UserList.User = try unmasking(user, in: name)
        guard let list: Int = userLists?.firstIndex(where: { $0.name == name }) else {
            userLists = (userLists ?? []) + [UserList(name: name, users: [user])]
            return
        }
        userLists?[list].users.store(user, by: \.name)
    }

    /// Removes one user, or the whole list for nil.
    ///
    /// An empty list stays, and admits no client.
    mutating func removeUser(_ user: String?, from name: String) throws(EditError) {
        let lists: [UserList] = userLists ?? []
        guard let list: Int = lists.firstIndex(where: { $0.name == name }) else {
            throw .unknown(.userList, name, known: lists.map(\.name))
        }
        guard let user else {
            try checkUnused(.userList, name) { $0.parsedRules?.references.userLists.contains(name) == true }
            userLists = lists.count == 1 ? nil : lists.filter { $0.name != name }
            return
        }
        guard let index: Int = lists[list].users.firstIndex(where: { $0.name == user }) else {
            throw .unknown(.user, user, known: lists[list].users.map(\.name))
        }
        userLists?[list].users.remove(at: index)
    }

    /// The list with each masked password replaced by the stored one.
    func unmasking(_ list: UserList) throws(EditError) -> UserList {
        UserList(
            name: list.name,
            users: try list.users.map { user throws(EditError) in try unmasking(user, in: list.name) }
        )
    }

    private func unmasking(_ user: UserList.User, in list: String) throws(EditError) -> UserList.User {
        guard user.password == .masked else { return user }
        // A hash that became a plain password would let in whoever knows the hash.
        let users: [UserList.User] = userLists?.first { $0.name == list }?.users ?? []
        guard let stored = users.first(where: { $0.name == user.name && $0.isHashed == user.isHashed }) else {
            throw .maskedPassword(list: list, user: user.name)
        }
        var result: UserList.User = user
        result.password = stored.password
        return result
    }

    private func checkUnused(_ noun: EditError.Noun, _ name: String, uses: (Listener) -> Bool) throws(EditError) {
        let users: [String] = listeners.filter(uses).map(\.name)
        if !users.isEmpty { throw .inUse(noun, name, by: users) }
    }
}
