import ConfigurationSchema

extension Listener {
    /// The protocol level that the listener and its servers need, or `floor` if that is higher.
    public func level(atLeast floor: UInt8) -> UInt8 {
        var level: UInt8 = Listener.options.level(of: self, atLeast: isPool ? max(floor, 3) : floor)
        for server in servers {
            if level < 2, server.host != nil || server.path != nil || server.drain != nil { level = 2 }
            level = Server.options.level(of: server, atLeast: level)
        }
        return level < 4 && hasPerNodeTLSPath ? 4 : level
    }
}
