import ClusterModel

/// What a rise of the protocol level changes.
extension ClusterState {
    /// `refuse-unsafe-stop`, which the release of protocol level 5 always applied.
    ///
    /// An upgrade changes the default and not the configuration, which must still equal its backups.
    public var refusesUnsafeStop: Bool {
        configuration.properties.refusesUnsafeStop ?? (protocolLevel == 5 || wasAtLevel5 == true)
    }

    mutating func raiseLevel(to wanted: UInt8, at time: Int64) {
        guard wanted > protocolLevel else { return }
        if protocolLevel == 5 { wasAtLevel5 = true }
        level = wanted
        noteInactiveNodes(at: time)
    }
}
