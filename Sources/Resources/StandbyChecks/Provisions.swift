public import ClusterModel
public import Primitives
import ReplicatedState

/// What other resources would bring to a node before a resource starts there.
public struct Provisions: Hashable, Sendable {
    /// Packages install into these, and no resource mounts them.
    public static let systemDirectories: [String] = ["/bin", "/etc", "/lib", "/lib64", "/sbin", "/usr"]
    /// These agents provide nothing but what their parameters say.
    private static let plainAgents: Set<String> = ["Filesystem", "symlink", "Route", "IPsrcaddr", "portblock"]

    /// Those of `Filesystem` resources.
    public private(set) var mountPoints: [String] = []
    /// The targets of symbolic links, by path.
    public private(set) var links: [String: String] = [:]
    /// Whether a resource may provide anything, as a volume group or a site's own agent may.
    public private(set) var isOpenEnded: Bool = false
    /// Any agent's parameter `directory` may name what it mounts.
    private var directories: [String] = []
    private var routes: [String] = []

    /// What these resources provide.
    public init(of resources: [Resource] = []) {
        for resource in resources where resource.heldAddress == nil {
            guard case .ocf(let agent) = resource.kind else {
                isOpenEnded = true
                continue
            }
            isOpenEnded = isOpenEnded || !Self.plainAgents.contains(agent.type)
            func path(_ name: String) -> String? {
                agent.parameters[name].flatMap { $0.hasPrefix("/") ? AbsolutePath.normalized($0) : nil }
                    .flatMap { $0 == "/" ? nil : $0 }
            }
            if let directory: String = path("directory") {
                directories.append(directory)
                if agent.type == "Filesystem" { mountPoints.append(directory) }
            }
            if let link: String = path("link") { links[link] = path("target") ?? link }
            if agent.type == "Route", let destination = agent.parameters["destination"] { routes.append(destination) }
        }
    }

    /// Where a path would lead through the links.
    public func locate(_ path: String) -> String {
        guard let link: String = links.keys.filter({ AbsolutePath.path(path, isWithin: $0) }).max() else { return path }
        return (links[link] ?? link) + path.dropFirst(link.count)
    }

    /// Whether a path is on one of the file systems, or leads through one of the links.
    public func provides(_ path: String) -> Bool { AbsolutePath.path(path, isWithinAnyOf: directories + links.keys) }

    /// Whether a missing path may still appear.
    public func mayProvide(_ path: String) -> Bool {
        provides(path) || isOpenEnded && !AbsolutePath.path(path, isWithinAnyOf: Self.systemDirectories)
    }

    /// Whether one of the routes leads to an address.
    public func providesRoute(to address: IPAddress) -> Bool {
        routes.contains { destination in
            let parts: [Substring] = destination.split(separator: "/")
            guard let network: IPAddress = parts.first.flatMap({ IPAddress(String($0)) }) else { return true }
            return network.shares(prefix: parts.dropFirst().first.flatMap { Int($0) } ?? network.bits, with: address)
        }
    }
}
