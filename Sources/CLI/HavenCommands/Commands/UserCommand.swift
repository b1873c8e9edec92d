import ArgumentParser
import ClusterConfig
import ClusterModel
import Primitives
import RuleLanguage

/// `lb user`.
struct UserCommand: ParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "user",
        abstract: "Manage the user lists that http_auth checks.",
        subcommands: [Add.self, Remove.self, List.self]
    )

    /// `lb user add`.
    struct Add: AgentCommand {
        static let configuration: CommandConfiguration = CommandConfiguration(
            abstract: "Add or replace a user; the list is created with its first user.",
            discussion: """
                openssl passwd -6 | haven lb user add admins alice
                haven lb user add admins monitor --password-file /etc/haven/secrets/monitor --group readers

                The password is the first line of standard input or of the file; a terminal prompts for it. A line of \
                the form $ID$…$…, or htpasswd's NAME:$ID$…$…, is taken as a hash (HAProxy's password), and any other \
                as the password itself (insecure-password). A hash that cannot be verified is refused.
                """
        )

        @Argument(help: "The user list.")
        var list: String

        @Argument(help: "The user name.")
        var name: String

        @Option(help: "Read the password or hash from this file, which must have mode 0600.", completion: .file())
        var passwordFile: String = "-"

        @Flag(inversion: .prefixedNo, help: "Take the line as a crypt(3) hash, or not, whatever its form.")
        var hashed: Bool?

        @Option(name: .customLong("group"), help: "A group for http_auth_group; can be repeated.")
        var groups: [String] = []

        @OptionGroup var script: CreateOptions

        func run(_ session: Session) throws(CommandFailure) {
            var password: Secret = try session.readSecret("password", .file(passwordFile))
            // htpasswd prints NAME:HASH.
            let rest: String = String(password.exposed.dropFirst(name.count + 1))
            if password.exposed.hasPrefix("\(name):"), hashed ?? PasswordHash.resemblesHash(rest) {
                password = Secret(rest)
            }
            let user: UserList.User = UserList.User(
                name: name,
                password: password,
                isHashed: hashed ?? PasswordHash.resemblesHash(password.exposed),
                groups: groups.flatMap { $0.split(separator: ",").map(String.init) }
            )
            if let fault: String = user.hashFault {
                let remedy: String = "\(PasswordHash.remedy), or add --no-hashed if this is the password itself"
                throw CommandFailure(.failed, "user \(list)/\(name): \(fault); \(remedy)")
            }
            try session.edit(.storeUser(list: list, user))
        }
    }

    /// `lb user remove`.
    struct Remove: AgentCommand {
        static let configuration: CommandConfiguration = CommandConfiguration(
            abstract: "Remove a user, or a whole list that no rule names.",
            aliases: ["delete"]
        )

        @Argument(help: "The user list.")
        var list: String

        @Argument(help: "The user name.")
        var name: String?

        @Flag(help: "Remove the list with all its users.")
        var all: Bool = false

        @OptionGroup var script: DeleteOptions

        func validate() throws {
            if all == (name != nil) { throw ValidationError("specify either a user name or --all") }
        }

        func run(_ session: Session) throws(CommandFailure) { try session.edit(.removeUser(list: list, user: name)) }
    }

    /// `lb user list`.
    struct List: AgentCommand {
        static let configuration: CommandConfiguration = CommandConfiguration(
            abstract: "Show user lists, with passwords masked."
        )

        @Argument(help: "The user lists (default: all).")
        var names: [String] = []

        @Flag(help: "Print JSON.")
        var json: Bool = false

        @OptionGroup var script: ShowOptions

        func run(_ session: Session) throws(CommandFailure) {
            let known: [UserList] = try session.configuration().0.userLists ?? []
            let chosen: [UserList] = try Selection.choose(names, known, noun: .userList, \.name)
            if json { return try session.printJSON(chosen) }
            for list in chosen {
                session.print("User list: \(list.name)")
                for user in list.users {
                    let kind: String = user.isHashed ? "password" : "insecure-password"
                    let groups: String = user.groups.isEmpty ? "" : " groups \(user.groups.joined(separator: ","))"
                    session.print("  \(user.name) \(kind) \(Secret.masked)\(groups)")
                }
            }
        }
    }
}
