public import Placement
import XML

/// A Pacemaker cluster's configuration and status (CIB; Pacemaker 1.1 to 3.x), as the scheduler looks at them.
public struct PacemakerCluster: Sendable {
    /// What the scheduler looks at.
    public let input: SchedulerInput
    /// The names of the input's nodes.
    public let nodes: [String]
    /// The names of the input's resources.
    public let resources: [String]

    /// Reads a CIB.
    ///
    /// - Parameters:
    ///   - bytes: The document.
    ///   - now: When the status counts, in seconds since 1970, unless the document says it itself.
    /// - Throws: What cannot be read, and where.
    public init(parsing bytes: [UInt8], now: Int64) throws(PacemakerError) {
        let root: XMLElement
        do throws(XMLError) {
            root = try XMLElement(parsing: bytes, limits: Self.limits)
        } catch {
            throw PacemakerError("\(error)")
        }
        guard root.name == "cib", let configuration = root.child("configuration") else {
            throw PacemakerError("<\(root.name)> is not a CIB: expected <cib> with <configuration>")
        }
        var reader = CIBReader(root, configuration, now: now)
        try reader.readResources()
        reader.readNodes()
        reader.readUtilization()
        reader.readHistory()
        try reader.readConstraints()
        input = reader.input
        nodes = reader.nodeNames
        resources = reader.resourceNames
    }

    /// The largest status in the field is a few MB.
    static let limits = XMLLimits(longest: 64 << 20, deepest: 64, mostElements: 2_000_000, isStrict: true)
}

/// Why a document is not a cluster that can be read.
public struct PacemakerError: Error, Hashable, Sendable, CustomStringConvertible {
    /// What is wrong, for the operator.
    public var description: String

    init(_ description: String) { self.description = description }
}
