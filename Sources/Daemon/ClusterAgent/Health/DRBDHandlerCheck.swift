import ClusterModel
import Foundation
import OCF
import Processes
import ReplicatedState

/// Finds Pacemaker's handlers in DRBD's files, with which the primary would freeze when its peer is lost.
enum DRBDHandlerCheck {
    private static let fileBytes: Int = 1 << 20
    private static let mostFiles: Int = 1024

    /// `lib/haven` of the installation that this agent belongs to.
    private static let handlers: String =
        (try? FileManager.default.destinationOfSymbolicLink(atPath: "/proc/self/exe")).map {
            $0.split(separator: "/").dropLast(2).map { "/\($0)" }.joined() + "/lib/haven"
        } ?? DRBD.packagedHandlers

    static func findings(for configuration: ClusterConfiguration, includes: String = DRBD.includeDirectory) -> [Finding]
    {
        let mains: Set<String> = Set(configuration.drbdResources.map(\.agent.drbdConfiguration))
        if mains.isEmpty { return [] }
        let included: [String] = listDirectory(includes).filter { $0.hasSuffix(".res") || $0.hasSuffix(".conf") }
        for path in (mains.sorted() + included.sorted().map { "\(includes)/\($0)" }).prefix(mostFiles) {
            let text: String = String(decoding: readRegularFile(path, limit: fileBytes) ?? [], as: UTF8.self)
            guard let (name, line) = DRBD.pacemakerHandler(in: text) else { continue }
            let message: String = "\(path):\(line) names \(name), which needs Pacemaker"
            let remedy: String = "replace the handlers with: \(DRBD.handlerLines(in: handlers))"
            return [Finding(.drbdHandler, subject: path, message, remedy: remedy)]
        }
        return []
    }
}
