import HTTP1

/// The bounds of HTTP/2 in the event loops; `FrameBudget` has the rates.
enum HTTP2Limits {
    /// Replaces the default window of 64 KiB after `bytesBeforeWidening`, so that latency does not limit a transfer.
    static let wideWindow: Int32 = 1 << 20
    static let bytesBeforeWidening: Int = 1 << 18
    /// The streams of one connection that may have the wide window.
    static let wideStreams: Int = 4
    /// The receive window of a connection.
    ///
    /// It is replenished on receipt, so a stalled stream never blocks another.
    static let connectionWindow: Int32 = 1 << 30
    /// The unsent body bytes of a stream from which on its source is no longer read.
    static let queuedBytes: Int = 32_768
    /// Frames are collected up to this size for one write.
    static let writeBytes: Int = 49_152
    /// The largest frame that is sent, with its header and some slack.
    static let frameBytes: Int = 16_384 + 512
    /// The frames that may wait for a peer that does not read, beside four per stream.
    static let queuedFrames: Int = 1000
    /// How many times `head-size` a header list may have before its connection is closed without a response.
    static let headerListFactor: Int = 4
    /// The most fields in a head or trailer section that is sent.
    static let fields: Int = HeadLimits.mostFields + 64
    /// The most concurrent streams on one server connection, unless the server allows fewer.
    static let serverStreams: Int = 100
    /// The streams that may be reset on one server connection before it gets no further ones.
    ///
    /// Servers close a connection with too many resets, which would fail the requests of other clients on it.
    static let serverResets: Int = 100
    /// The most of a request that is kept in case the server refuses its stream.
    static let replayBytes: Int = 1 << 18
    /// How long a request waits for a server connection that another one is opening, in milliseconds.
    static let sharingWait: Int64 = 100
    /// The most requests that wait like that for one server.
    static let waitingRequests: Int = 4096
    /// How long an upload may pause after its response before the stream is reset, in milliseconds.
    static let uploadSilence: Int64 = 500
    /// How long a client has between the two GOAWAY frames if it does not answer the PING, in milliseconds.
    static let shutdownNotice: Int64 = 1000
}
