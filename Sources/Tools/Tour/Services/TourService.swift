/// What control planes have behind their load balancer beside plain HTTP and TCP; each has a listener of its own.
public enum TourService: String, CaseIterable, Codable, Sendable {
    /// HTTP with encryption that ends at the listener.
    case https
    /// A WebSocket that stays open, as consoles of virtual machines have it.
    case websocket
    /// MariaDB, of which one takes all writes and the others stand by.
    case database
    /// Redis, of which one is the master and the others follow it.
    case redis
    /// MariaDB on a disk that all hosts see: disk, database and address move together, and no listener is involved.
    case shop

    /// The listener's port; servers have the same but for `https`, which nginx serves in clear text.
    var port: UInt16 {
        switch self {
        case .https: 443
        case .websocket: 6080
        case .database: 3306
        case .redis: 6379
        case .shop: 3307
        }
    }

    /// Where its clients find it.
    var address: String { self == .shop ? Stage.shopAddress : Stage.address }
}
