import ArgumentParser

/// `lb sync`.
struct SyncCommand: AgentCommand {
    static let configuration = CommandConfiguration(
        commandName: "sync",
        abstract: "Make the load balancer equal to haproxy.cfg files, in one transaction.",
        discussion: """
            haven lb sync /etc/haproxy/haproxy.cfg
            haven lb sync --check /etc/kolla/haproxy/haproxy.cfg /etc/kolla/haproxy/services.d

            Each section replaces the listener or pool of its name. What an earlier sync created and the files no \
            longer have is removed. Everything else stays, and so do drains and maintenance. All nodes may run the \
            command at once, as root, each with its own files. No flag accepts a syntax error.

            Exit codes: 0 the load balancer equals the files, or with --check could; 1 the files were refused; 3 no \
            agent or no quorum; 4 the files are in effect, but a listener does not listen on this node.
            """
    )

    @Flag(help: "Check the files and show what would change. Without a running cluster, only check the files.")
    var check: Bool = false

    @Flag(help: "Proceed even if some settings are not carried over.")
    var acceptLosses: Bool = false

    @Option(
        help: ArgumentHelp("Accept one loss, by the name that a refusal prints. Can be repeated.", valueName: "name")
    )
    var acceptLoss: [String] = []

    @Flag(help: "Proceed even if the files look incomplete, lack a certificate, or are older than another node's.")
    var force: Bool = false

    @Flag(help: "Change nothing if the files and their variables are those of this node's last sync.")
    var ifChanged: Bool = false

    @OptionGroup var options: ActionOptions

    @Argument(
        help: """
            haproxy.cfg files, or directories of *.cfg files, in the order of HAProxy's -f; - for standard input. \
            With NODE=PATH for each node, one command syncs the files of all.
            """,
        completion: .file()
    )
    var paths: [String]

    func run(_ session: Session) throws(CommandFailure) {
        let files: SyncFiles = try SyncFiles(paths, host: session.host, target: ImportTarget(asking: session))
        try SyncRun(command: self, files: files, session: session).run()
    }
}
