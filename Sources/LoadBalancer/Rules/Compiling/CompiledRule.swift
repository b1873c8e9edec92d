import ByteRegex
import Bytes
import RuleLanguage

/// Identifies a rule by its owner and its text, so that a record of it stays true when other rules change.
public struct RuleID: Hashable, Sendable {
    /// Never 0, which records use for no rule.
    public let rawValue: UInt32

    /// Nil for 0.
    public init?(rawValue: UInt32) {
        guard rawValue != 0 else { return nil }
        self.rawValue = rawValue
    }

    init(owner: String, text: String) { rawValue = max(1, CRC32C.checksum(Array("\(owner) \(text)".utf8))) }
}

/// A header's name, as the operator wrote it and for comparisons.
final class HeaderName: Sendable {
    let written: [UInt8]
    let lowercase: [UInt8]

    init(_ name: String) {
        written = Array(name.utf8)
        lowercase = written.map(\.lowercase)
    }
}

/// A response that the proxy sends itself.
final class CompiledReply: Sendable {
    enum Body: Sendable {
        /// The `errorfile` for the status, or the built-in page.
        case errorPage
        case format(CompiledFormat, Escaping)
    }

    let status: Int
    /// Empty for the standard phrase.
    let reason: [UInt8]
    let headers: [(name: HeaderName, value: CompiledFormat)]
    let body: Body

    init(status: Int, reason: [UInt8] = [], headers: [(name: HeaderName, value: CompiledFormat)], body: Body) {
        self.status = status
        self.reason = reason
        self.headers = headers
        self.body = body
    }
}

/// A rule that is ready to run.
final class CompiledRule: Sendable {
    /// An action that changes the message; evaluation goes on after it.
    enum Edit: Sendable {
        case addHeader(HeaderName, CompiledFormat, replaces: Bool)
        case deleteHeader(HeaderName)
        case deleteHeaders(PatternSet)
        case replaceHeader(HeaderName, BytePattern, CompiledFormat, splitsAtCommas: Bool)
        case setPath(CompiledFormat)
        case setQuery(CompiledFormat)
        case replacePath(BytePattern, CompiledFormat)
        case setStatus(Int, reason: [UInt8])
    }

    /// An action that changes a stick table, a variable or the client's address; evaluation goes on after it.
    enum Effect: Sendable {
        /// An empty name stands for the table of the rule's owner.
        case track(Int, key: CompiledExpression, table: [UInt8], countsRequest: Bool)
        case count(CounterOperation, tracker: Int)
        case set(Variable, CompiledExpression)
        case setText(Variable, CompiledFormat)
        case unset(Variable)
        case setSource(CompiledExpression)
    }

    /// An action that ends its list.
    enum Ending: Sendable {
        case allow, reject, failMonitor, exportMetrics, ignorePersistence
        case reply(CompiledReply, ReplyCause)
        case redirect(Redirect, CompiledFormat)
        case usePool(CompiledFormat)
        case useServer(CompiledFormat)
    }

    enum Step: Sendable {
        case edit(Edit)
        case effect(Effect)
        case timeout(StreamTimeout, CompiledExpression)
        /// `length` is the table's `len`.
        case stick(StickUse, CompiledExpression, length: Int?)
        case end(Ending)
    }

    let step: Step
    let condition: CompiledCondition?
    let id: RuleID
    let text: String
    /// The counters that its condition tests, such as `http_err_rate over 20`.
    let limits: [String]
    /// Whether it refuses requests, or exempts them from a later rule that does.
    let restrictsAccess: Bool
    /// What the value of its action is computed from.
    let values: [CompiledExpression]
    let readsVariables: Bool

    init(_ step: Step, condition: CompiledCondition?, id: RuleID, text: String, limits: [String], restricts: Bool) {
        restrictsAccess = restricts
        values = step.expressions
        readsVariables = values.contains { $0.inputs.contains(.variables) }
        self.limits = limits
        self.step = step
        self.condition = condition
        self.id = id
        self.text = text
    }
}
