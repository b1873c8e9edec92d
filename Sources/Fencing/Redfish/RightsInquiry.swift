/// Finds out whether a user may switch the power, where the service tells it (DSP0268: AccountService, ManagerAccount, Role).
///
/// Only a clear "no" counts: many services show accounts to administrators alone, and some to nobody.
struct RightsInquiry: Sendable {
    /// What an answer leads to.
    enum Progress: Hashable, Sendable {
        /// The next resource to read.
        case read(ResourcePath)
        /// Nothing speaks against the user.
        case fine
        /// The user has this role, which may not switch the power.
        case lacksRight(role: String)
    }

    private enum Step: Sendable {
        case root, service
        case list
        case accounts([ResourcePath])
        case role(String)
    }

    /// How many accounts are looked at to find the user's: each is a request, and some services number theirs.
    static let mostAccounts = 8
    /// What switching a system's power takes by the base registry of privileges.
    private static let right = "ConfigureComponents"

    private let username: String
    private var step = Step.root

    /// Its first question is the root of the service.
    init(username: String) { self.username = username }

    /// Takes what the service says of the resource that was read last; nil if it said nothing of use.
    mutating func receive(_ value: JSONValue?) -> Progress {
        switch step {
        case .root:
            step = .service
            return read(value?["AccountService"]?.reference)
        case .service:
            step = .list
            return read(value?["Accounts"]?.reference)
        case .list:
            let members = value.flatMap(SystemList.init)?.members ?? []
            // Some name the account after its user.
            let own = members.filter { $0.name == username }
            return next(of: Array((own.isEmpty ? members : own).prefix(Self.mostAccounts)))
        case .accounts(let left):
            guard let value, value["UserName"]?.text == username else { return next(of: left) }
            return judge(value)
        case .role(let name):
            let rights = value?["AssignedPrivileges"]?.elements?.compactMap(\.text)
            return rights?.contains(Self.right) == false ? .lacksRight(role: name) : .fine
        }
    }

    private func read(_ path: ResourcePath?) -> Progress { path.map { .read($0) } ?? .fine }

    private mutating func next(of accounts: [ResourcePath]) -> Progress {
        guard let first = accounts.first else { return .fine }
        step = .accounts(Array(accounts.dropFirst()))
        return .read(first)
    }

    private mutating func judge(_ account: JSONValue) -> Progress {
        guard let role = account["RoleId"]?.text else { return .fine }
        if ["Administrator", "Operator"].contains(role) { return .fine }
        if ["ReadOnly", "NoAccess", "None"].contains(role) { return .lacksRight(role: role) }
        step = .role(String(role.prefix(ResourcePath.longestName)))
        return read(account["Links"]?["Role"]?.reference)
    }
}
