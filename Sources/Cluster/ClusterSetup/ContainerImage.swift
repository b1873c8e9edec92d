import Foundation

/// Haven's container image, which has neither ssh nor systemd, and whose entry point forms the cluster.
public enum ContainerImage {
    /// Whether this process runs in it.
    public static let isInside: Bool = FileManager.default.fileExists(atPath: "/usr/lib/haven/container/start")

    /// The command that creates a cluster here; both take the same names and roles.
    public static var setupCommand: String { isInside ? "haven cluster bootstrap" : "haven cluster setup --start" }

    /// What to do instead of a step that needs a remote shell.
    static func remedy(for step: String) -> String {
        switch step {
        case "join": "add the node with --token, ignore the token, and start its container"
        case "destroy": "remove the container and its volume on that host"
        default: "\(step) the container or its unit on that host"
        }
    }
}
