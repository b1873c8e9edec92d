/// Where a service has a resource, such as `/redfish/v1/Systems/1`.
public struct ResourcePath: Hashable, Sendable, CustomStringConvertible {
    /// The text form: it starts with a slash and holds visible ASCII characters alone, so that it fits into a request.
    public let description: String

    /// The longest one, in bytes.
    public static let longest = 1024
    /// How much of a name that a service gives is repeated to the operator.
    static let longestName = 64
    /// Where every service begins (DSP0266, service root).
    public static let serviceRoot = ResourcePath(checked: "/redfish/v1/")

    private init(checked text: String) { description = text }

    /// Takes a path as an operator or a service writes it; nil for anything else.
    public init?(_ text: String) {
        guard text.hasPrefix("/"), text.utf8.count <= Self.longest,
            text.utf8.allSatisfy({ $0 > 0x20 && $0 < 0x7F && $0 != UInt8(ascii: "#") })
        else { return nil }
        description = text
    }

    /// The last part, by which operators call a system.
    public var name: String { description.split(separator: "/").last.map(String.init) ?? description }

    /// The same with a slash at its end: services differ on whether they know the root without it.
    var asFolder: ResourcePath { description.hasSuffix("/") ? self : ResourcePath(checked: description + "/") }
}
