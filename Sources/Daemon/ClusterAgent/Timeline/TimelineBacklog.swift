import NodeCore
import Primitives
import ReplicatedState

/// The inputs that wait for the timeline's thread, limited in number and in the configurations that they keep in memory.
struct TimelineBacklog {
    /// Enough for the start of as many resources as a configuration can hold.
    static let mostInputs: Int = 16_384
    /// Log entries get half of these: the peers derive the same events from them, and send them later.
    static let mostConfigurations: Int = 256

    private(set) var inputs: [TimelineInput] = []
    private(set) var dropped: Int = 0
    private var versions: Set<ConfigurationVersion> = []

    mutating func add(_ input: TimelineInput) {
        let (version, limit): (ConfigurationVersion?, Int) =
            switch input {
            case .happening(.entry(let entry), _): (entry.after.version, Self.mostConfigurations / 2)
            case .happening(_, let context), .findings(_, let context), .tick(let context):
                (context.state.version, Self.mostConfigurations)
            case .message, .peers, .observed: (nil, 0)
            }
        guard inputs.count < Self.mostInputs, version.map({ versions.contains($0) || versions.count < limit }) ?? true
        else {
            dropped += 1
            return
        }
        if let version { versions.insert(version) }
        inputs.append(input)
    }
}
