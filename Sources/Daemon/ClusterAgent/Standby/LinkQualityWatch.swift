import Primitives
import ReplicatedState

/// Finds lasting loss and MTU black holes on the links that share an interface with virtual IPs.
struct LinkQualityWatch {
    /// The measurements of a link that is up.
    struct Sample {
        let peer: NodeName
        let interface: String
        let interfaceMTU: Int
        /// In thousandths, in the worse direction.
        let loss: Int
        /// The largest packet that has passed, and the next size, which has not.
        let mtu: Int
        let failedMTU: Int?
    }

    private struct Record {
        var loss: Int = 0
        var lossySince: Instant?
        /// How often the loss has grown since then; after a single outage it only falls.
        var rises: Int = 0
        var narrowSince: Instant?
    }

    static let delay: Duration = .seconds(15)
    // In thousandths. TCP slows down noticeably above the first; below the second a link counts as clean again.
    private static let seriousLoss: Int = 50
    private static let slightLoss: Int = 20
    private static let leastRises: Int = 4
    private static let mostFindings: Int = 4

    private(set) var findings: [Finding] = []
    private var records: [[String]: Record] = [:]

    /// Takes one sample of each link, about every second.
    mutating func take(_ samples: [Sample], now: Instant) {
        let former: [[String]: Record] = exchange(&records, with: [:])
        findings = []
        for sample in samples {
            var record: Record = former[[sample.peer, sample.interface]] ?? Record()
            if sample.loss < Self.slightLoss {
                (record.lossySince, record.rises) = (nil, 0)
            } else if sample.loss >= Self.seriousLoss, sample.loss > record.loss {
                (record.lossySince, record.rises) = (record.lossySince ?? now, record.rises + 1)
            }
            record.loss = sample.loss
            // Loss makes probes fail too.
            let isNarrow: Bool = sample.failedMTU ?? .max <= sample.interfaceMTU && sample.loss < Self.slightLoss
            record.narrowSince = isNarrow ? record.narrowSince ?? now : nil
            records[[sample.peer, sample.interface]] = record
            if findings.count < Self.mostFindings, let finding = Self.finding(sample, record, now: now) {
                findings.append(finding)
            }
        }
    }

    private static func finding(_ sample: Sample, _ record: Record, now: Instant) -> Finding? {
        if let since: Instant = record.lossySince, now >= since + delay, record.rises >= leastRises {
            let text: String = "\(sample.interface) loses packets to or from \(sample.peer)"
            return Finding(
                .packetLoss,
                subject: sample.peer,
                text,
                cause: "more than \(seriousLoss / 10)% of heartbeats"
            )
        }
        guard let since: Instant = record.narrowSince, now >= since + delay else { return nil }
        return Finding(
            .mtuMismatch,
            subject: sample.peer,
            "large packets from \(sample.interface) do not reach \(sample.peer)",
            cause: "its MTU is \(sample.interfaceMTU), but no more than \(sample.mtu) bytes have passed"
        )
    }
}
