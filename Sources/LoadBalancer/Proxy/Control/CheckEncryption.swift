/// How a check's connection is encrypted: as those of clients to the server.
struct CheckEncryption: Hashable {
    /// What makes sessions; nil while the server's files cannot be used, and then nothing is sent in clear text.
    var context: TLSContext?
    /// The name that the server is asked for.
    var serverName: String?

    static func == (left: CheckEncryption, right: CheckEncryption) -> Bool {
        left.context === right.context && left.serverName == right.serverName
    }

    func hash(into hasher: inout Hasher) {
        hasher.combine(context.map(ObjectIdentifier.init))
        hasher.combine(serverName)
    }
}
