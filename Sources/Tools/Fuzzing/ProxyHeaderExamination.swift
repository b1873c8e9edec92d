import LoadBalancerModel
import ProxyProtocol

/// Headers of the PROXY protocol.
enum ProxyHeaderExamination {
    static func run(_ bytes: [UInt8]) throws(BrokenPromise) {
        let (header, progress) = read(bytes)
        guard case .complete(let end) = progress else {
            // What was refused stays so, whatever follows.
            if progress == .refused, bytes.count < ProxyHeader.longest {
                try BrokenPromise.unless(read(bytes + [0x0A]).1 == .refused, "refused, and taken with more behind it")
            }
            return
        }
        try BrokenPromise.unless((1...min(bytes.count, ProxyHeader.longest)).contains(end), "it ends at \(end)")
        for cut in Cuts.of(bytes) where cut < end {
            try BrokenPromise.unless(read(Array(bytes[..<cut])).1 == .incomplete, "judged by its first \(cut) bytes")
        }
        for version in ProxyHeaderVersion.allCases {
            let written = bytesOf(header.encoded(version))
            let (again, taken) = read(written)
            try BrokenPromise.unless(taken == .complete(end: written.count), "\(taken) once written as \(version)")
            let isSame = bytesOf(again.encoded(version)) == written && again.family == header.family
            try BrokenPromise.unless(isSame, "another header once written as \(version): \(text(written))")
        }
    }

    private static func read(_ bytes: [UInt8]) -> (ProxyHeader, ProxyHeader.Progress) {
        var header = ProxyHeader()
        let progress = header.read(bytes.span)
        return (header, progress)
    }

    private static func bytesOf(_ header: ProxyHeaderBytes) -> [UInt8] { (0..<header.count).map { header.bytes[$0] } }
}
