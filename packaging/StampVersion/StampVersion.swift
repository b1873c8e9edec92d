import Foundation
import PackagePlugin

/// Runs `packaging/version` before every build, so that a plain `swift build` also knows its version and commit.
@main
struct StampVersion: BuildToolPlugin {
    func createBuildCommands(context: PluginContext, target: any Target) throws -> [Command] {
        let script: URL = context.package.directoryURL.appending(path: "packaging/version")
        let output: URL = context.pluginWorkDirectoryURL.appending(path: "Stamp.swift")
        return [
            .prebuildCommand(
                displayName: "Stamping version and commit",
                executable: URL(filePath: "/bin/sh"),
                arguments: [script.path(percentEncoded: false), output.path(percentEncoded: false)],
                environment: ProcessInfo.processInfo.environment,
                outputFilesDirectory: context.pluginWorkDirectoryURL
            )
        ]
    }
}
