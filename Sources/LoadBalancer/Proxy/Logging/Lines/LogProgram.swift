import RuleLanguage
import Rules

typealias LogPointer = UnsafePointer<LogProgram>

/// A listener's access log settings as the loops see them: plain data that a `ListenerLog` owns.
struct LogProgram {
    /// One step of writing a line.
    enum Step {
        case literal(ByteView)
        /// A space, unless captures that are absent have left the line ending in one.
        case separator
        case field(LogField, LogFormat.Flags)
        /// A value from the stream's texts.
        case kept(StreamTexts.Key, LogFormat.Flags)
        /// An expression about the connection, by its index in `samples`.
        case sample(Int, LogFormat.Flags)
    }

    /// A header or cookie to keep.
    struct Capture {
        /// In lower case for a header.
        let name: ByteView
        let length: Int
        let key: StreamTexts.Key
    }

    /// What to keep of a request or a response.
    struct MessagePlan {
        /// The operator's captured headers, in order.
        var headers: UnsafeBufferPointer<Capture> = UnsafeBufferPointer(start: nil, count: 0)
        /// Headers that may carry a request ID, the preferred one last.
        var idHeaders: UnsafeBufferPointer<Capture> = UnsafeBufferPointer(start: nil, count: 0)
        var cookie: Capture?
        /// Indices in `samples`.
        var samples: UnsafeBufferPointer<Int> = UnsafeBufferPointer(start: nil, count: 0)
    }

    /// A target.
    struct Output {
        let queue: LogQueue
        /// The header of a line at `info`, and of one at `err`; nil if the target does not take that level.
        let info: MessageHeader?
        let error: MessageHeader?
        /// The longest message, with its header and newline.
        let length: Int
    }

    let id: UInt32
    let shared: LogShared
    var steps: UnsafeBufferPointer<Step> = UnsafeBufferPointer(start: nil, count: 0)
    var outputs: UnsafeBufferPointer<Output> = UnsafeBufferPointer(start: nil, count: 0)
    var request: MessagePlan = MessagePlan()
    var response: MessagePlan = MessagePlan()
    var samples: Unmanaged<LogSamples>?
    var hostName: ByteView = .empty
    var processID: Int64 = 0
    var isJSON: Bool = false
    var needsUniqueID: Bool = false
    var needsSource: Bool = false
    var skipsEmptyConnections: Bool = false
    var skipsNormal: Bool = false
    var separatesErrors: Bool = false
}
