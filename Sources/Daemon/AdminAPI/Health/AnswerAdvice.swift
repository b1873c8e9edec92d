/// What to do about a reason for which the proxy has answered or cut requests itself.
public struct AnswerAdvice: Hashable, Sendable {
    /// What the reason means.
    public let cause: String
    /// What an operator can do.
    public let remedy: String

    /// Nil for a reason that names no fault, or whose remedy the proxy cannot know.
    public init?(reason: String, listener name: String) {
        func raise(_ option: String) -> String { "haven lb listener set \(name) \(option)=TIME" }
        let capacity: String = "add servers, or raise their maxconn: haven lb server set \(name) SERVER maxconn N"
        let speech: String = "check that the servers' port speaks the listener's protocol, and whether they need ssl"
        switch reason {
        case "queue-timeout": (cause, remedy) = ("they time out in the queue, as the servers are at maxconn", capacity)
        case "queue-full": (cause, remedy) = ("the queue is full, as the servers are at maxconn", capacity)
        case "server-timeout":
            (cause, remedy) = (
                "the servers are silent for timeout-server", "if they need longer: \(raise("timeout-server"))"
            )
        case "client-timeout":
            cause = "the clients are silent for timeout-client"
            remedy = "for idle TCP sessions: \(raise("timeout-tunnel"))"
        case "tunnel-timeout":
            (cause, remedy) = ("sessions are idle for timeout-tunnel", "to keep them: \(raise("timeout-tunnel"))")
        case "server-closed": (cause, remedy) = ("the servers close without a whole response", speech)
        case "bad-response": (cause, remedy) = ("the servers' responses are not HTTP", speech)
        case "handshake-failed":
            (cause, remedy) = ("TLS handshakes with the servers fail", "see haven lb why \(name) for their errors")
        default: return nil
        }
    }
}
