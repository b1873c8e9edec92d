/// Lets a file that many servers name stand once in a message: the authorities of a system are some 200 KiB.
///
/// Sender and receiver go through the listeners of a message in the same order, each with one of these.
public struct RepeatedFiles {
    /// The last file of each path.
    private var seen: [String: PlannedFile] = [:]

    /// At the start of a message.
    public init() {}

    /// Takes the content out of files that were there before.
    public mutating func leaveOut(of planned: inout PlannedListener) {
        Self.change(&planned) { file in
            guard seen.updateValue(file, forKey: file.path) == file else { return file }
            var mark = PlannedFile(path: file.path, content: "")
            mark.isRepeated = true
            return mark
        }
    }

    /// Puts it in again.
    public mutating func restore(in planned: inout PlannedListener) {
        Self.change(&planned) { file in
            if file.isRepeated != true { seen[file.path] = file }
            return seen[file.path] ?? PlannedFile(path: file.path, fault: "it did not come with the plan")
        }
    }

    private static func change(_ planned: inout PlannedListener, _ body: (PlannedFile) -> PlannedFile) {
        for name in planned.serverTLS?.keys.sorted() ?? [] {
            guard var files = planned.serverTLS?[name] else { continue }
            files.authority = files.authority.map(body)
            files.revocations = files.revocations.map(body)
            files.certificate = files.certificate.map(body)
            planned.serverTLS?[name] = files
        }
    }
}
