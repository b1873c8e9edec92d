public import Primitives
public import ReplicatedState

/// The differences between two hosts that harm clients without preventing a start.
public enum HostDifferences {
    /// Tokens and one-time passwords usually tolerate 30 s or more.
    public static let clockTolerance: Int64 = 15_000

    /// `window` is the standby's time from its request to the holder's response, in milliseconds since 1970.
    public static func findings(
        _ own: StartObservation,
        _ reference: StartObservation,
        of holder: NodeName,
        window: ClosedRange<Int64>
    ) -> [Finding] {
        var result: [Finding] = []
        let lead: Int64 = min(max(reference.wallClock, window.lowerBound), window.upperBound) &- reference.wallClock
        if lead.magnitude > clockTolerance {
            let text: String = "its clock is \(lead > 0 ? "ahead of" : "behind") that of \(holder)"
            result.append(Finding(.clockSkew, subject: holder, text, cause: "by \(span(lead.magnitude / 1000))"))
        }
        if let network = own.network, let other = reference.network, network.mtu != other.mtu {
            let text: String = "the MTU of \(network.interface) is \(network.mtu), but \(other.mtu) on \(holder)"
            result.append(Finding(.mtuMismatch, subject: holder, text))
        }
        return result
    }

    private static func span(_ seconds: UInt64) -> String {
        let units: [(size: UInt64, name: String)] = [(86_400, "days"), (3600, "hours"), (60, "minutes")]
        return units.first { seconds >= $0.size * 2 }.map { "\(seconds / $0.size) \($0.name)" } ?? "\(seconds) s"
    }
}
