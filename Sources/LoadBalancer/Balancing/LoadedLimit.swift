/// How many requests a server gets at once where its limit follows the load: HAProxy's `minconn` and `fullconn`.
///
/// While little is to be done each server gets few, and the rest waits; the more there is to do, the more it gets.
public enum LoadedLimit {
    /// The limit.
    ///
    /// - Parameters:
    ///   - least: `minconn`, at least 1.
    ///   - most: `maxconn`.
    ///   - load: Requests at all servers of the listener, and those that wait for one.
    ///   - full: `fullconn`, the load from which on the limit is `most`; at least 1.
    /// - Returns: From `least` to `most`.
    public static func places(least: Int, most: Int, load: Int, full: Int) -> Int {
        load >= full ? most : min(most, max(least, load * most / full))
    }

    /// `fullconn` where nobody has set it: a tenth of the listener's clients, as in HAProxy.
    public static func usualFull(maxConnections: Int) -> Int { max(1, maxConnections / 10) }
}
