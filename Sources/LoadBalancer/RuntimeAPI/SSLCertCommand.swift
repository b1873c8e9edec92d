public import Primitives

/// The `ssl cert` commands of HAProxy's runtime API.
public enum SSLCertCommand: Hashable, Sendable {
    case list
    /// A path that begins with `*` selects its transaction.
    case show(path: String)
    case set(path: String, payload: Secret)
    case commit(path: String)
    case abort(path: String)

    /// Nil for a verb that is not supported.
    init?(verb: String, path: String, payload: Secret?) throws(RuntimeError) {
        switch verb {
        case "show": self = path.isEmpty ? .list : .show(path: path)
        case "set":
            guard let payload, !path.isEmpty else {
                throw RuntimeError("'set ssl cert' expects a filename and a certificate as a payload")
            }
            self = .set(path: path, payload: payload)
        case "commit", "abort":
            guard !path.isEmpty else { throw RuntimeError("'\(verb) ssl cert' expects a filename") }
            self = verb == "commit" ? .commit(path: path) : .abort(path: path)
        default: return nil
        }
    }
}
