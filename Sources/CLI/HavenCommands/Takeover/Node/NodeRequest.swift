import ClusterModel
import Foundation
import Primitives

/// What a takeover asks of one node.
///
/// It travels as JSON on standard input, because it may hold secrets.
enum NodeRequest: Codable {
    /// Answered by a `NodeSurvey`.
    case survey
    /// Checks what a configuration needs on the node: answered by a `NodeVerification`.
    case verify(ClusterConfiguration, node: NodeName)
    /// Answered by the addresses of all interfaces but loopback.
    case addresses
    /// Answered by an `HAProxyState`, or by nil if HAProxy accepts no connections or does not give it.
    case haproxyState(sockets: [String])
    /// Answered by the number of client connections that Haven's proxy has.
    case proxyConnections([SharedPort])
    /// Answered by `FormerFiles`.
    case formerFiles(base: ClusterConfiguration, node: NodeName)
    /// Answered by `true`.
    case change(NodeChange)

    static func encode(_ value: some Encodable) throws -> [UInt8] {
        let encoder: JSONEncoder = JSONEncoder()
        encoder.userInfo[Secret.reveal] = true
        return Array(try encoder.encode(value))
    }
}

/// A change to a node.
///
/// Repeating it does no harm.
enum NodeChange: Codable {
    /// Gives Haven's resource and fence agents the site's variables that Pacemaker's have.
    case carryOverEnvironment
    case pinPorts([SharedPort])
    case unpinPorts([SharedPort])
    case softStopHAProxy(unit: String)
    case startHAProxy(unit: String)
    case sendToHAProxy([String], sockets: [String])
    /// `serial` is that of the cluster's `SyncRecord`.
    case prepareSync(StoredUnit<SyncScript>, serial: UInt64)
    case prepareKeepalived(StoredUnit<KeepalivedRecord>)
    case retire([FormerService])
    case restore([FormerService])
    /// Records by script for which state keepalived has run its notify commands.
    case recordNotified([String: NotifyRecord])
    case killKeepalived(unit: String)
    /// Starts keepalived if the node holds one of the addresses, which move to loopback until it has added them.
    case startKeepalivedOnHolder(unit: String, Set<IPAddress>)
    case removeFromLoopback(Set<IPAddress>)
    case start(unit: String)
    /// The units that require them keep running.
    case stop(units: [String])
    /// Ends a stand-in in which the undo has started no program.
    case stopIfExited(unit: String)
    /// Starts those that exist; with `ifEnabled`, only those that start at boot.
    case startOthers(units: [String], ifEnabled: Bool)
    case setEnabled(Bool, units: [String])
    /// Disables the agent at boot, and waits until it has stopped.
    case disableHaven
    /// Refused while the agent runs a cluster with resources or listeners.
    case destroyHaven
}
