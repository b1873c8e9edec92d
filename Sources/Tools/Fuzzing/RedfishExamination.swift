internal import FenceProtocol
internal import Primitives
internal import Redfish

/// What a Redfish service answers to whoever powers a machine off by it.
enum RedfishExamination {
    /// The same answer to everything proves "off" only if it says so, and however its bytes come.
    static func run(_ bytes: [UInt8]) throws(BrokenPromise) {
        let whole = try Talk(bytes, cuts: []).outcome
        let pieces = try Talk(bytes, cuts: Cuts.of(bytes)).outcome
        try BrokenPromise.unless(whole == pieces, "\(whole), but in pieces \(pieces)")
        guard case .done(isOn: false, _) = whole else { return }
        // A letter may also be written as its number.
        let text = String(decoding: bytes, as: UTF8.self)
        try BrokenPromise.unless(text.contains("Off") || text.contains("\\u"), "off is proven by \(text)")
    }

    /// A task without a socket, on an invented clock.
    private struct Talk {
        private static let acceptance = Array("HTTP/1.1 204 No Content\r\n\r\n".utf8)
        /// Enough for a proof.
        private static let timeout = Duration.seconds(4)
        private static let mostSteps = 1000

        let outcome: PowerOperation.Outcome

        /// Gives these bytes for an answer to every reading, and accepts every change of the power.
        init(_ bytes: [UInt8], cuts: [Int]) throws(BrokenPromise) {
            guard let path = ResourcePath("/redfish/v1/Systems/1"),
                let login = try? Login(host: "a", username: "b", password: Secret("c"), system: .at(path))
            else { throw BrokenPromise("there is no log-in") }
            var operation = PowerOperation(.off, login: login, deadline: .zero + Self.timeout)
            var now = Instant.zero
            var effects: [PowerOperation.Effect] = []
            operation.receive(.begin, now: now, into: &effects)
            for _ in 0..<Self.mostSteps {
                let last = effects.last
                effects = []
                switch last {
                case .ended(let outcome):
                    self.outcome = outcome
                    return
                case .connect: operation.receive(.connected, now: now, into: &effects)
                case .send(let question) where question.starts(with: Array("POST".utf8)):
                    operation.receive(.received(Self.acceptance), now: now, into: &effects)
                case .send:
                    var start = 0
                    for cut in cuts + [bytes.count] where cut > start && effects.isEmpty {
                        operation.receive(.received(Array(bytes[start..<cut])), now: now, into: &effects)
                        start = cut
                    }
                case nil:
                    now = max(now, operation.nextDeadline ?? now)
                    operation.receive(.timePassed, now: now, into: &effects)
                }
            }
            throw BrokenPromise("no end")
        }
    }
}
