/// A disk as a storage network gives it: every host sees the same device, and nothing but the cluster keeps two from mounting it.
struct SharedDisk {
    let paths: LabPaths

    private var image: String { "\(paths.root)/shared-disk" }

    /// Makes an empty one unless it is there.
    ///
    /// A device of its own, for hosts that each attached the image would write behind each other's caches.
    ///
    /// - Returns: The device's path, on all hosts.
    func create(megabytes: Int) throws(LabError) -> String {
        if let device = try device() { return device }
        try LabTool.run("truncate", ["--size=\(megabytes)M", image])
        return Self.line(try LabTool.run("losetup", ["--find", "--show", image]))
    }

    /// Removes it; a host that is about to die may have it mounted still, and the device goes with that mount.
    func remove() throws(LabError) {
        if let device = try device() { try LabTool.run("losetup", ["--detach", device]) }
        LabFiles.remove(image)
    }

    private func device() throws(LabError) -> String? {
        guard LabFiles.exists(image) else { return nil }
        let words = ["--list", "--noheadings", "--output=NAME", "--associated", image]
        let device = Self.line(try LabTool.run("losetup", words))
        return device.isEmpty ? nil : device
    }

    private static func line(_ output: String) -> String { String(output.prefix { !$0.isWhitespace }) }
}
