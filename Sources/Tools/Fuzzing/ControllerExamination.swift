internal import FenceProtocol
internal import Primitives
internal import RMCPPlus

/// What whoever answers at a controller's address says to the one who powers a machine off by it.
///
/// The input is a row of datagrams, each behind a byte that says how long it is; each comes after a question.
enum ControllerExamination {
    static func run(_ bytes: [UInt8]) throws(BrokenPromise) {
        let datagrams = split(bytes)
        // Who does not know the password gets no command, and nothing that the password went into.
        let stranger = try Talk(datagrams, knowsPassword: false)
        try BrokenPromise.unless(!stranger.isDone, "a stranger has proven something")
        try BrokenPromise.unless(stranger.sent.allSatisfy { $0[5] != Talk.sealed }, "a stranger got a command")
        let proofs = stranger.sent.filter { $0[4] == 6 && $0[5] == 0x14 }
        try BrokenPromise.unless(proofs.allSatisfy { $0.count == 24 }, "a stranger got a proof of the password")
        // Who does know it may lie, and gets nothing but questions, "off" and good-byes.
        let controller = try Talk(datagrams, knowsPassword: true)
        for command in controller.sent.filter({ $0[5] == Talk.sealed }).map({ Array($0[32...]) }) {
            let isHarmless = [0x01, 0x3B, 0x3C].contains(command[5]) || command[5...6] == [0x02, 0x00]
            try BrokenPromise.unless(isHarmless, "sent \(command)")
        }
        try BrokenPromise.unless(!controller.isDone || controller.took >= PowerCourse.readingInterval, "a hasty proof")
    }

    private static func split(_ bytes: [UInt8]) -> [[UInt8]] {
        var result: [[UInt8]] = []
        var rest = bytes[...]
        while let size = rest.popFirst() {
            result.append(Array(rest.prefix(Int(size))))
            rest = rest.dropFirst(Int(size))
        }
        return result
    }

    /// "Off" on an invented clock, with keys and random numbers that everybody knows.
    private struct Talk {
        /// The payload type of what is signed and encrypted.
        static let sealed: UInt8 = 0xC0
        private static let timeout = Duration.seconds(20)
        private static let mostSteps = 1000

        private(set) var sent: [[UInt8]] = []
        private(set) var isDone = false
        private(set) var took = Duration.zero

        init(_ datagrams: [[UInt8]], knowsPassword: Bool) throws(BrokenPromise) {
            guard let login = try? Login(username: "a", password: Secret("b")) else {
                throw BrokenPromise("there is no log-in")
            }
            let cryptography = SessionCryptography(
                code: { hash, _, _ in [UInt8](repeating: 1, count: hash == .sha1 ? 20 : 32) },
                encrypt: { text, _, _ in text },
                decrypt: { text, _, _ in text },
                areEqual: { _, _ in knowsPassword },
                wipe: { _ in },
                randomBytes: { [UInt8](repeating: 1, count: $0) }
            )
            var operation = PowerOperation(
                .off,
                login: login,
                deadline: .zero + Self.timeout,
                cryptography: cryptography
            )
            var now = Instant.zero
            var input = PowerInput.begin
            var answers = datagrams[...]
            for _ in 0..<Self.mostSteps {
                var effects: [PowerOperation.Effect] = []
                operation.receive(input, now: now, into: &effects)
                for effect in effects {
                    switch effect {
                    case .send(let bytes): sent.append(bytes)
                    case .ended(let outcome): if case .done = outcome { isDone = true }
                    case .connect: break
                    }
                }
                took = now - .zero
                guard let next = operation.nextDeadline else {
                    try examineOffers()
                    return
                }
                // After an answer that led to nothing the next one may still be it.
                if let answer = answers.popFirst() {
                    input = .received(answer)
                } else {
                    now = max(now, next)
                    input = .timePassed
                }
            }
            throw BrokenPromise("no end")
        }

        /// Nothing but the cipher suites 17 and 3 is ever asked for.
        private func examineOffers() throws(BrokenPromise) {
            for offer in sent where offer[4] == 6 && offer[5] == 0x10 {
                let suite = [offer[28], offer[36], offer[44]]
                try BrokenPromise.unless([[3, 4, 1], [1, 1, 1]].contains(suite), "offered \(suite)")
            }
        }
    }
}
