import ClusterModel
import Primitives

/// The plugs that a fence agent prints for the action `list`.
struct HostList {
    private var plugs: Set<Substring> = []

    /// Reads lines of `PLUG,ALIAS`, as the fencing library prints them, or names that are separated by blanks.
    ///
    /// A field is never split at blanks: the virtual machine `ctl1 backup` is not the node ctl1.
    init(_ output: [UInt8], of device: FenceDevice) {
        let separators: String = ",;" + (device.parameters["separator"] ?? "")
        // With this option a power-off of an alias that the agent cannot resolve would succeed.
        let trustsAliases: Bool = device.parameters["missing_as_off"].map { Bool(word: $0) == false } ?? true
        for line in String(decoding: output, as: UTF8.self).split(whereSeparator: \.isNewline) {
            let fields: [Substring] =
                line.contains(where: separators.contains)
                ? line.split(omittingEmptySubsequences: false, whereSeparator: separators.contains)
                    .map { $0.trimming(while: \.isWhitespace) }
                : line.split(whereSeparator: \.isWhitespace)
            plugs.formUnion(trustsAliases ? fields[...] : fields.prefix(1))
        }
    }

    /// Whether the device has all plugs of a node, which `pcmk_host_map` separates by commas.
    ///
    /// Case matters.
    func contains(_ plug: String) -> Bool {
        let wanted: [Substring] = plug.split(separator: ",")
        return !wanted.isEmpty && wanted.allSatisfy(plugs.contains)
    }
}
