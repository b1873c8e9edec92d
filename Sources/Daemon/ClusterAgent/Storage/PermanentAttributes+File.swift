import ClusterSetup
import Foundation
import LinuxIO
import Logging
import ReplicatedState
import Store

/// The file in which the attributes of a yielded branch outlast its log.
extension PermanentAttributes {
    /// Nil without a readable file; a majority that needs them then waits for an operator.
    static func load(_ paths: AgentPaths, log: Logger) -> PermanentAttributes? {
        guard let data: Data = FileManager.default.contents(atPath: paths.formerAttributes) else { return nil }
        let attributes: PermanentAttributes? = try? WireJSON.decode(PermanentAttributes.self, from: Array(data))
        if attributes == nil { log.warning("\(paths.formerAttributes) is damaged, and is ignored") }
        return attributes
    }

    func save(_ paths: AgentPaths) throws {
        SpaceReserve(in: StateDirectory(path: paths.state)).releaseForFiles()
        try DurableFile.replace(paths.formerAttributes, content: Array(try WireJSON.encode(self)), mode: 0o600)
    }
}
