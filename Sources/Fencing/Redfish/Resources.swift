internal import FenceProtocol

/// A page of the list of a service's systems.
struct SystemList: Hashable, Sendable {
    let members: [ResourcePath]
    /// Where the list goes on.
    let next: ResourcePath?

    /// How many systems are looked at: more than a chassis holds.
    static let longest = 256

    init?(_ value: JSONValue) {
        guard let elements = value["Members"]?.elements, elements.count <= Self.longest else { return nil }
        members = elements.compactMap { $0.reference }
        guard members.count == elements.count else { return nil }
        next = value["Members@odata.nextLink"]?.text.flatMap(ResourcePath.init)
    }
}

/// What a service says of a system (DSP0268, ComputerSystem).
struct ComputerSystem: Hashable, Sendable {
    /// Whether power flows.
    enum Power: Hashable, Sendable {
        case on, off
        /// Powering on or off, or paused: not off, and not running either.
        case between
    }

    /// Nil for a state that this client does not know, and for none: neither on nor off may be concluded from it.
    let power: Power?
    let uuid: SystemUUID?
    /// Where its power is switched; nil for what is no system, such as a chassis, which has a power state of its own.
    let resetTarget: ResourcePath?
    /// What its power can be told, if the service says so here.
    let resetTypes: [String]?

    init(_ value: JSONValue) {
        power =
            switch value["PowerState"]?.text {
            case "On": .on
            case "Off": .off
            case "PoweringOn", "PoweringOff", "Paused": .between
            default: nil
            }
        uuid = value["UUID"]?.text.flatMap(SystemUUID.init)
        let reset = value["Actions"]?["#ComputerSystem.Reset"]
        resetTarget = reset?["target"]?.text.flatMap(ResourcePath.init)
        resetTypes = reset?["ResetType@Redfish.AllowableValues"]?.elements?.compactMap(\.text)
    }

    /// What is wrong if the service says that it cannot do that.
    ///
    /// Some services list only what would change the present state. So a missing type counts only in the state that it
    /// would change: "ForceOff" of a system that is on, "On" of one that is off.
    func inability(_ type: ResetType) -> PowerFailure.Reason? {
        let changed: Power = type == .on ? .off : .on
        guard power == changed, let resetTypes, !resetTypes.contains(type.rawValue) else { return nil }
        return .unable(type.rawValue, resetTypes)
    }
}

extension JSONValue {
    /// The path in a reference to a resource.
    var reference: ResourcePath? { self["@odata.id"]?.text.flatMap(ResourcePath.init) }

    /// The first sentence of an error (DSP0266, error responses), made fit for one line.
    var complaint: String? {
        let error = self["error"]
        let details = error?["@Message.ExtendedInfo"]?.elements?.first
        guard let text = details?["Message"]?.text ?? error?["message"]?.text else { return nil }
        let clean = text.unicodeScalars.map { $0.value < 0x20 || $0.value == 0x7F ? " " : Character($0) }
        return clean.isEmpty ? nil : String(clean.prefix(Self.longestComplaint))
    }

    private static var longestComplaint: Int { 200 }
}
