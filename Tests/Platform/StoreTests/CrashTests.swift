import Foundation
import TestSupport
import Testing

@testable import Store

/// The test program starts itself again as the process that dies or fills its disk.
private enum Child {
    static let variable = "HAVEN_STORE_CHILD"

    static func command(_ role: String, _ path: String) -> [String] {
        let program = BuiltPrograms.tests
        let environment = "\(variable)=\(role):\(path)"
        return ["/usr/bin/env", environment, program, "--testing-library", "swift-testing", "--filter", "StoreChild"]
    }
}

@Suite
struct CrashTests {
    @Test
    func `A process killed at any moment loses nothing that it acknowledged`() throws {
        let scratch = try TemporaryDirectory(mode: 0o700)
        try { _ = try DurableStore.create(in: scratch.state) }()
        for _ in 0..<6 {
            let kept = try Self.killWhileAppending(scratch, after: Int.random(in: 1...40))
            let state = try DurableStore.open(in: scratch.state).recover()
            #expect(state.lastIndex >= kept.last, "acknowledged \(kept.last), found \(state.lastIndex)")
            #expect(state.vote.term >= kept.last)
            #expect(state.incarnation >= kept.incarnation)
            #expect(state.entries == entries(1...max(1, state.lastIndex)).filter { $0.index <= state.lastIndex })
        }
    }

    /// Starts a child that appends entry after entry, and kills it once it has acknowledged `count` of them.
    private static func killWhileAppending(
        _ scratch: TemporaryDirectory,
        after count: Int
    ) throws -> (last: UInt64, incarnation: UInt64) {
        let process = Process()
        let command = Child.command("append", scratch.state.path)
        process.executableURL = URL(fileURLWithPath: command[0])
        process.arguments = Array(command[1...])
        let pipe = Pipe()
        process.standardOutput = pipe
        process.standardError = FileHandle.nullDevice
        try process.run()
        var output = Data()
        while String(decoding: output, as: UTF8.self).components(separatedBy: "acknowledged ").count <= count {
            let more = pipe.fileHandleForReading.availableData
            if more.isEmpty { break }
            output += more
        }
        kill(process.processIdentifier, SIGKILL)
        output += pipe.fileHandleForReading.readDataToEndOfFile()
        process.waitUntilExit()
        #expect(process.terminationReason == .uncaughtSignal)
        // The last line may be cut; what stands in a whole line was acknowledged.
        let lines = String(decoding: output, as: UTF8.self).split(separator: "\n", omittingEmptySubsequences: false)
        func newest(_ word: String) -> UInt64 {
            lines.dropLast().compactMap { $0.hasPrefix(word) ? UInt64($0.dropFirst(word.count)) : nil }.max() ?? 0
        }
        #expect(newest("incarnation ") > 0, "the child did not begin: \(lines)")
        #expect(newest("acknowledged ") > 0, "the child did nothing: \(lines)")
        return (newest("acknowledged "), newest("incarnation "))
    }

    @Test(
        .enabled(if: geteuid() == 0, "needs root for a small file system of its own"),
        arguments: ["fill", "reserve"]
    )
    func `A full disk loses nothing, and is an error only without a reserve`(role: String) throws {
        let scratch = try TemporaryDirectory(mode: 0o700)
        let process = Process()
        process.executableURL = URL(fileURLWithPath: "/usr/bin/unshare")
        let mount = "mount -t tmpfs -o size=\(role == "fill" ? 1 : 16)m,mode=700 tmpfs \"$0\" && exec \"$@\""
        process.arguments =
            ["-m", "--propagation", "private", "/bin/sh", "-c", mount, scratch.state.path]
            + Child.command(role, scratch.state.path)
        let pipe = Pipe()
        process.standardOutput = pipe
        process.standardError = pipe
        try process.run()
        let output = String(decoding: pipe.fileHandleForReading.readDataToEndOfFile(), as: UTF8.self)
        process.waitUntilExit()
        #expect(output.contains("full disk survived"), "\(output)")
    }
}

@Suite
struct StoreChild {
    private static let role = ProcessInfo.processInfo.environment[Child.variable]?.split(separator: ":").map(
        String.init
    )

    /// A file size limit fails writes to open files, as a read-only file system does.
    private func refusingWrites(_ body: () throws -> Void) throws {
        var limit = rlimit(rlim_cur: 0, rlim_max: .max)
        signal(SIGXFSZ, SIG_IGN)
        try #require(setrlimit(Int32(RLIMIT_FSIZE.rawValue), &limit) == 0)
        try body()
        limit.rlim_cur = .max
        try #require(setrlimit(Int32(RLIMIT_FSIZE.rawValue), &limit) == 0)
    }

    private static func say(_ line: String) { FileHandle.standardOutput.write(Data((line + "\n").utf8)) }

    @Test(.enabled(if: role?.first == "append", "runs only as the child of a crash test"))
    func `Appends until killed`() throws {
        let path = try #require(Self.role?.last)
        let store = try DurableStore.open(in: StateDirectory(path: path))
        Self.say("")
        Self.say("incarnation \(try store.beginIncarnation())")
        var index = try store.recover().lastIndex
        // Bounded, should the parent die without killing.
        for _ in 0..<100_000 {
            index += 1
            var batch = DurableBatch()
            batch.vote = StoredVote(term: index, votedFor: 1)
            batch.entries = entries(index...index)
            try store.write(batch)
            Self.say("acknowledged \(index)")
        }
    }

    @Test(.enabled(if: role?.first == "reserve", "runs only as the child of the full disk test"))
    func `Writes and restarts while another program takes all free space`() throws {
        let directory: StateDirectory = StateDirectory(path: try #require(Self.role?.last))
        let reserve: SpaceReserve = try DurableStore.create(in: directory).reserve
        try #require(reserve.replenish() == .ample && reserve.size == 2 << 20)
        try #require(FileManager.default.createFile(atPath: directory.path + "/log", contents: nil))
        let log: FileHandle = try #require(FileHandle(forWritingAtPath: directory.path + "/log"))
        func fill() { while (try? log.write(contentsOf: Data(count: 4096))) != nil {} }
        try log.write(contentsOf: Data(count: 13 << 20))
        try #require(reserve.replenish() == .low)
        for start: UInt64 in 0..<3 {
            fill()
            let store: DurableStore = try DurableStore.open(in: directory)
            try #require(try store.beginIncarnation() == start + 1 && store.recover().lastIndex == start * 50)
            for index in start * 50 + 1...start * 50 + 50 {
                fill()
                try #require(reserve.replenish() == .exhausted)
                var batch: DurableBatch = DurableBatch()
                batch.entries = [StoredEntry(index: index, term: 1, kind: 0, payload: Array(repeating: 7, count: 200))]
                try store.write(batch)
            }
        }
        try log.truncate(atOffset: 0)
        try #require(reserve.replenish() == .ample && reserve.size == 2 << 20)
        Self.say("full disk survived")
    }

    @Test(.enabled(if: role?.first == "fill", "runs only as the child of the full disk test"))
    func `Fills its disk`() throws {
        let directory = StateDirectory(path: try #require(Self.role?.last))
        let ballast = directory.path + "/ballast"
        var store: DurableStore? = try DurableStore.create(in: directory)
        #expect(FileManager.default.createFile(atPath: ballast, contents: Data(count: 300_000)))
        let payload = [UInt8](repeating: 7, count: 20_000)
        var last: UInt64 = 0
        var failure: StoreError?
        while failure == nil, last < 1000 {
            var batch = DurableBatch()
            batch.entries = [StoredEntry(index: last + 1, term: 1, kind: 0, payload: payload)]
            do {
                try store?.write(batch)
                last += 1
            } catch { failure = error }
        }
        #expect(failure == .diskFull(path: directory.path(of: .state)))
        #expect(try store?.recover().lastIndex == last)
        try FileManager.default.removeItem(atPath: ballast)
        var batch = DurableBatch()
        batch.entries = [StoredEntry(index: last + 1, term: 1, kind: 0, payload: [1])]
        try refusingWrites {
            #expect(throws: StoreError.unwritable(path: directory.path(of: .state))) { try store?.write(batch) }
            #expect(store?.reserve.isWritable() == false)
        }
        try #require(store?.reserve.isWritable() == true)
        try store?.write(batch)
        store = nil
        #expect(try DurableStore.open(in: directory).recover().lastIndex == last + 1)
        if failure == .diskFull(path: directory.path(of: .state)) { Self.say("full disk survived") }
    }
}
