/// How far a request to a fence device is cancelled.
enum Cancellation {
    /// No new "off" is sent, but one that may be on its way is completed and verified. Other actions end.
    case withdraw
    /// The request ends now, and its agent is killed.
    case abort
}

/// Cancels a request; its completion is still called.
typealias Cancel = (Cancellation) -> Void
