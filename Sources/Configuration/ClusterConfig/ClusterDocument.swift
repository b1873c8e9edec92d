public import ClusterModel
public import ConfigurationSchema
import LoadBalancerModel
public import Primitives
public import ReplicatedState
import RuleLanguage

/// A cluster file that was read: the configuration, where each part of it stands, and which secrets are still to be
/// fetched.
public struct ClusterDocument: Sendable {
    /// The configuration, without secrets.
    ///
    /// No nodes: those of the running cluster stay as they are.
    public let configuration: ClusterConfiguration
    /// Where the secrets of fence devices come from, by device and parameter, and passwords by
    /// `UserList.secretOwner` and user; those of alerts and resources are under their `secretOwner`.
    public let secrets: [String: [String: SecretSource]]
    /// Whether the file has `merge: true`, and so adds to the running configuration.
    ///
    /// Its name may then be empty.
    public let merges: Bool
    /// The initial attributes of the resources that the file creates.
    public let agentState: AgentState
    /// The properties that the file sets, including those at their default.
    let propertySettings: [Setting]
    /// The file's `format`; 1 if it has none.
    ///
    /// From 2 on it keeps the operator state that it does not name.
    public let format: Int
    let namedState: Set<OperatorState.Item>
    let namedMeta: NamedMeta
    let operationSettings: [String: [(operation: String, settings: [Setting])]]
    let secretPositions: [String: [String: SourcePosition]]
    /// What the file may not mean as it is read.
    public let doubts: [Diagnostic]
    private let secretValues: [String: [String: Secret]]
    let places: PlaceIndex

    /// The format that this release writes.
    public static let newestFormat: Int = 2

    /// Reads a file.
    ///
    /// All errors are told at once: first those of YAML itself, then those of single values, and once
    /// every value can be read, what does not fit together. `resolve` looks up the host names of binds.
    /// `allowsSecretValues` is for files of `ExportScope.backup`.
    public init(
        yaml: String,
        resolve: @escaping (String) -> [IPAddress] = { _ in [] },
        allowsSecretValues: Bool = false
    ) throws(Diagnostics) {
        var lowering = Lowering()
        if allowsSecretValues { lowering.secretValues = [:] }
        lowering.binds.resolve = resolve
        guard let root = try SyntaxNode.parse(yaml) else {
            let start = SourcePosition(line: 1, column: 1)
            throw Diagnostics([Diagnostic(start, "the file is empty", remedy: "start with cluster: NAME")])
        }
        lowering.binds.ipv4Taken = root.ipv4Wildcards
        let configuration = lowering.lower(root)
        if !lowering.diagnostics.isEmpty { throw Diagnostics(lowering.diagnostics) }
        self.configuration = configuration
        secrets = lowering.secrets
        places = lowering.places
        merges = lowering.merges
        agentState = lowering.agentState
        propertySettings = lowering.propertySettings
        format = lowering.format
        namedState = lowering.namedState
        namedMeta = lowering.namedMeta
        operationSettings = lowering.operationSettings
        secretPositions = lowering.secretPositions
        doubts = Diagnostics(lowering.warnings + UnitlessTimes.diagnostics(in: root)).list
        secretValues = lowering.secretValues ?? [:]
        // Without nodes most references could not be checked yet; the cluster's own are put in before `apply`.
        if !configuration.nodes.isEmpty, !merges {
            // A cluster keeps the refused fence agents that it has from an older release, and only it knows them.
            let problems: [ConfigurationProblem] = configuration.validate(awaitingFiles: true).filter { problem in
                guard problem.place.section == .fenceDevices, problem.place.field == "agent",
                    let index: Int = problem.place.index
                else { return true }
                return NonPowerFencing(agent: configuration.fenceDevices[index].agent) == nil
            }
            if !problems.isEmpty { throw diagnostics(for: problems) }
        }
    }

    /// The same problems at their places in this file.
    public func diagnostics(for problems: [ConfigurationProblem]) -> Diagnostics {
        Diagnostics(
            problems.map { problem in
                Diagnostic(
                    places.position(of: problem.place),
                    "\(problem.place): \(problem.text)",
                    remedy: problem.remedy
                )
            }
        )
    }

    /// The configuration with its secrets; `fetch` gets the device, the parameter and where it comes from.
    public func resolved<Failure: Error>(
        _ fetch: (_ device: String, _ parameter: String, SecretSource) throws(Failure) -> Secret
    ) throws(Failure) -> ClusterConfiguration {
        try replacingSecrets { owner, name, source throws(Failure) in
            if let value: Secret = secretValues[owner]?[name] { value } else { try fetch(owner, name, source) }
        }
    }

    private func replacingSecrets<Failure: Error>(
        _ fetch: (_ owner: String, _ name: String, SecretSource) throws(Failure) -> Secret
    ) throws(Failure) -> ClusterConfiguration {
        var result = configuration
        for (index, resource) in configuration.resources.enumerated() {
            for (name, source) in (secrets[resource.secretOwner] ?? [:]).sorted(by: { $0.key < $1.key }) {
                result.resources[index][secret: name] = try fetch(resource.secretOwner, name, source).exposed
            }
        }
        for index in result.fenceDevices.indices {
            let name = result.fenceDevices[index].name
            for (parameter, source) in (secrets[name] ?? [:]).sorted(by: { $0.key < $1.key }) {
                result.fenceDevices[index].secrets[parameter] = try fetch(name, parameter, source)
            }
        }
        var values: [SecretLocation: Secret] = [:]
        for location in SecretInventory(configuration).secrets.keys.sorted() where location.section != .fenceDevices {
            guard let source: SecretSource = secrets[location.fileOwner]?[location.fileName] else { continue }
            values[location] = try fetch(location.fileOwner, location.fileName, source)
        }
        return result.replacingSecrets(values)
    }
}

/// Where in a file the parts of a configuration stand.
struct PlaceIndex: Sendable {
    /// A place without its label.
    private struct Key: Hashable {
        var section: ConfigurationPlace.Section
        var index: Int?
        var server: Int?
        var field: String?
        var item: Int?
    }

    private var positions: [Key: SourcePosition] = [:]

    mutating func note(
        _ position: SourcePosition,
        _ section: ConfigurationPlace.Section,
        _ index: Int? = nil,
        server: Int? = nil,
        field: String? = nil,
        item: Int? = nil
    ) {
        positions[Key(section: section, index: index, server: server, field: field, item: item)] = position
    }

    /// The nearest place that is known: the field, its element, its section, the start.
    func position(of place: ConfigurationPlace) -> SourcePosition {
        let (section, index) = (place.section, place.index)
        let candidates = [
            Key(section: section, index: index, server: place.server, field: place.field, item: place.item),
            Key(section: section, index: index, server: place.server, field: place.field),
            Key(section: section, index: index, server: place.server, field: nil),
            Key(section: section, index: index, server: nil, field: place.field),
            Key(section: section, index: index, server: nil, field: nil),
            Key(section: section, index: nil, server: nil, field: place.field),
            Key(section: section, index: nil, server: nil, field: nil),
        ]
        return candidates.lazy.compactMap { positions[$0] }.first ?? SourcePosition(line: 1, column: 1)
    }
}
