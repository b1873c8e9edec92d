import Foundation

/// What a node stores about a unit that has a stand-in; only root can read it.
struct StoredUnit<Value: Codable>: Codable {
    let unit: String
    var value: Value

    /// Nil if there is none.
    static func read(_ path: String, _ host: HostAccess) throws -> Self? {
        guard host.isFile(path) else { return nil }
        if let stored: Self = try? JSONDecoder().decode(Self.self, from: Data(try host.read(path))) { return stored }
        throw CommandFailure(.failed, "cannot parse \(path); use the version of Haven that wrote it")
    }

    func write(_ path: String, _ session: Session) throws {
        try session.writeFile(path, String(decoding: try NodeRequest.encode(self), as: UTF8.self))
    }
}
