import AdminAPI
import Foundation
import LinuxIO
import Primitives
import Processes
import Supervision
import Synchronization

/// Runs `haven report --part` for a report that another node assembles, and hands its output out in pieces.
///
/// The agent thereby replaces ssh. It keeps one part at a time.
final class ReportCollector: Sendable {
    private enum Progress {
        case running
        case collected(Data)
        case failed(String)
    }

    private struct Part {
        var report: UInt64
        var progress: Progress
    }

    /// Small enough for the core thread to encode and seal between two heartbeats.
    static let pieceBytes: Int = 48 << 10
    private static let timeout: Duration = .seconds(60)
    /// How long a part can be fetched.
    private static let lifetime: Duration = .seconds(600)

    private let part: Mutex<Part?> = Mutex(nil)
    private let worker: JobWorker
    private let invocation: Invocation?

    /// `program` is the path of `haven`, if it is installed.
    init(program: String?, socket: String) throws(SystemError) {
        worker = try JobWorker(name: "haven-report", isBackground: true)
        invocation = program.map { path in
            var invocation: Invocation = Invocation(path, ["report", "--part"])
            invocation.environment = ["PATH": Invocation.searchPath, "HAVEN_SOCKET": socket]
            invocation.output = .capture(limit: ReportQuery.partBytes)
            return invocation
        }
    }

    /// Responds at once.
    func answer(_ query: ReportQuery) -> AdminResponse {
        guard let invocation else { return Self.failure("haven is not installed next to havend") }
        return part.withLock { part in
            if let part, part.report == query.report { return Self.piece(of: part.progress, at: query.offset) }
            if query.offset != 0 { return Self.failure("its part has expired, or another report has replaced it") }
            if case .running? = part?.progress { return .reportPiece(.pending) }
            part = Part(report: query.report, progress: .running)
            worker.run { [self] in collect(query.report, invocation) }
            return .reportPiece(.pending)
        }
    }

    private func collect(_ report: UInt64, _ invocation: Invocation) {
        let progress: Progress = Self.run(invocation)
        part.withLock { $0 = Part(report: report, progress: progress) }
        worker.run(at: Clock.monotonic() + Self.lifetime) { [self] in
            part.withLock { if $0?.report == report { $0 = nil } }
        }
    }

    private static func run(_ invocation: Invocation) -> Progress {
        do {
            let result: RunResult = try ChildProcess.run(invocation, timeout: timeout)
            if result.timedOut { return .failed("collecting took longer than \(timeout)") }
            if result.output.dropped > 0 { return .failed("its part exceeds \(ReportQuery.partBytes >> 20) MiB") }
            return result.isSuccess ? .collected(Data(result.output.bytes)) : .failed("haven report: \(result.exit)")
        } catch {
            return .failed("\(error)")
        }
    }

    private static func piece(of progress: Progress, at offset: Int) -> AdminResponse {
        switch progress {
        case .running: return .reportPiece(.pending)
        case .failed(let reason): return failure(reason)
        case .collected(let data):
            let piece: Data = data.dropFirst(max(0, offset)).prefix(pieceBytes)
            return .reportPiece(.bytes(base64: piece.base64EncodedString(), total: data.count))
        }
    }

    private static func failure(_ reason: String) -> AdminResponse { .failed(AdminFailure(.failed, reason)) }
}
