import Primitives

/// Lets a file that many servers name stand once in a message: the authorities of a system are some 200 KiB.
///
/// Sender and receiver go through the listeners of a message in the same order, each with one of these.
struct RepeatedFiles {
    /// The last file of each path.
    private var seen: [String: PlannedFile] = [:]

    /// Takes the content out of files that were there before.
    mutating func leaveOut(of planned: inout PlannedListener) {
        Self.change(&planned) { file in
            guard seen.updateValue(file, forKey: file.path) == file else { return file }
            var mark = PlannedFile(path: file.path, content: "")
            mark.isRepeated = true
            return mark
        }
    }

    /// Puts it in again.
    mutating func restore(in planned: inout PlannedListener) {
        Self.change(&planned) { file in
            if file.isRepeated != true { seen[file.path] = file }
            return seen[file.path] ?? PlannedFile(path: file.path, fault: "the agent did not send it to the proxy")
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

/// A message to a proxy with listeners in it.
public protocol ListenerMessage: Codable {
    /// Changes the listeners that it carries, in their order.
    mutating func changeListeners(_ body: (inout PlannedListener) -> Void)
}

extension ListenerMessage {
    /// As it is sent: each file once.
    var withoutRepeatedFiles: Self {
        var (message, files) = (self, RepeatedFiles())
        message.changeListeners { files.leaveOut(of: &$0) }
        return message
    }

    /// As it was before it was sent.
    public var withRepeatedFiles: Self {
        var (message, files) = (self, RepeatedFiles())
        message.changeListeners { files.restore(in: &$0) }
        return message
    }
}

extension ProxyPlan: ListenerMessage {
    /// Changes all its listeners.
    public mutating func changeListeners(_ body: (inout PlannedListener) -> Void) {
        for index in listeners.indices { body(&listeners[index]) }
    }
}

extension PlanChange: ListenerMessage {
    /// Changes those that are new.
    public mutating func changeListeners(_ body: (inout PlannedListener) -> Void) { listeners.changeNew(body) }
}
