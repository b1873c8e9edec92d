/// Limits the frames of one client that cause work but complete no request.
public struct FrameBudget: Sendable {
    /// What is limited.
    public enum Kind: Int, CaseIterable, Sendable {
        /// RST_STREAM frames for requests that have not begun, and those that the client's errors cause.
        case resets
        /// RST_STREAM frames for requests that began less than `freeCancellationAge` ago.
        case cancellations
        /// CONTINUATION frames that follow a short fragment.
        case continuations
        /// PING frames.
        case pings
        /// SETTINGS frames.
        case settings
        /// PRIORITY frames, and DATA frames that carry nothing and do not end their stream.
        case emptyFrames

        /// How many are allowed per second once the burst is used up.
        public var rate: Int {
            switch self {
            case .resets, .cancellations, .emptyFrames: 100
            case .continuations, .pings, .settings: 10
            }
        }

        /// How many are allowed at once; a client may cancel all of its streams twice in a row.
        public func burst(streams: Int) -> Int {
            switch self {
            case .resets, .cancellations: 200 + 2 * streams
            case .emptyFrames: 1000
            case .continuations, .pings, .settings: 100
            }
        }
    }

    /// The most CONTINUATION frames in one header block, as in libnghttp2 since 1.61.
    public static let continuationsPerBlock: Int = 8
    /// A fragment of this many bytes justifies the CONTINUATION frame that follows it.
    public static let longFragment: Int = 1024
    /// From this age in milliseconds a request is cancelled at no charge: the stream limit bounds that rate.
    public static let freeCancellationAge: Int64 = 100
    /// One frame in the units of `debts`, so that a rate per second is paid off per millisecond.
    private static let frame: Int64 = 1000

    private let streams: Int
    private var debts: InlineArray<6, Int64> = InlineArray(repeating: 0)
    private var charged: InlineArray<6, Int64> = InlineArray(repeating: 0)

    /// Creates the full budget of a connection that allows so many concurrent streams.
    public init(streams: Int) { self.streams = streams }

    /// Counts one frame at `now`, in milliseconds; false if it exceeds the limit.
    public mutating func charge(_ kind: Kind, now: Int64) -> Bool {
        let index: Int = kind.rawValue
        debts[index] = max(0, debts[index] - (now - charged[index]) * Int64(kind.rate)) + Self.frame
        charged[index] = now
        return debts[index] <= Int64(kind.burst(streams: streams)) * Self.frame
    }

    /// Part of a response was sent.
    ///
    /// gRPC clients measure the bandwidth with a PING per round trip while data arrives, and browsers send PRIORITY
    /// frames for their requests. A busy client also cancels more requests than an idle one.
    public mutating func noteProgress(endsResponse: Bool) {
        credit(.pings)
        credit(.emptyFrames)
        guard endsResponse else { return }
        credit(.resets)
        credit(.cancellations)
    }

    private mutating func credit(_ kind: Kind) { debts[kind.rawValue] = max(0, debts[kind.rawValue] - Self.frame) }
}
