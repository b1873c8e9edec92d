import CLinux
import FoundationEssentials
import LinuxIO
import TestSupport
import Testing

@testable import ProgramLog

struct ProgramLogTests {
    /// 2026-03-01 00:00:05.007 UTC.
    private func line(_ message: String, program: String = "havend", utcOffset: Int64 = 0) -> LogLine {
        LogLine(time: 1_772_323_205_007, utcOffset: utcOffset, priority: .warning, program: program, message: message)
    }

    @Test(arguments: [
        (0, "2026-03-01T00:00:05.007+00:00"), (19_800, "2026-03-01T05:30:05.007+05:30"),
        (-12_600, "2026-02-28T20:30:05.007-03:30"),
    ])
    func `A line in a file has the local time with milliseconds`(offset: Int64, time: String) {
        #expect(line("hello", utcOffset: offset).text(.text, forJournal: false) == "\(time) warning havend: hello\n")
    }

    @Test
    func `A line for the journal has a priority and no time`() {
        #expect(line("hello").text(.text, forJournal: true) == "<4>hello\n")
        #expect(line("hello", program: "haven-proxy").text(.text, forJournal: true) == "<4>haven-proxy: hello\n")
        #expect(line("hello").text(.json, forJournal: true).hasPrefix(#"<4>{"time":"#))
    }

    @Test
    func `A message stays one line of text`() throws {
        let message = "a\n<0>b\u{1b}[2J\u{9b} \"ü\" \\"
        #expect(line(message).text(.text, forJournal: true) == #"<4>a\n<0>b\x1b[2J\x9b "ü" \"# + "\n")
        let json = Data(line(message).text(.json, forJournal: false).utf8)
        let expected = [
            "time": "2026-03-01T00:00:05.007+00:00", "level": "warning", "program": "havend", "message": message,
        ]
        #expect(try JSONDecoder().decode([String: String].self, from: json) == expected)
    }

    @Test
    func `A long message is cut and stays JSON`() throws {
        let json = Data(line(String(repeating: "\"", count: 100_000)).text(.json, forJournal: false).utf8)
        let message = try JSONDecoder().decode([String: String].self, from: json)["message"]
        #expect(message == String(repeating: "\"", count: LogLine.longestMessage / 2) + "…")
    }

    @Test
    func `A pipe that is not read costs lines, which are counted`() throws {
        var ends: [Int32] = [-1, -1]
        try #require(haven_pipe(&ends, 0) == 0)
        let reader = Descriptor(owning: ends[0])
        defer { _ = haven_close(ends[1]) }
        try reader.setNonBlocking()
        let log = ProgramLog(program: "havend", format: .text, descriptor: ends[1], journalStream: nil)
        for _ in 0..<500 { log.write(.info, String(repeating: "x", count: 1000)) }
        var text = ""
        func read(until condition: () -> Bool) throws {
            try waitUntil("the lines arrive") {
                text += String(decoding: (try? reader.read(upTo: 1 << 20)) ?? [], as: UTF8.self)
                return condition()
            }
        }
        try read { text.utf8.count > LogQueue.capacity * 3 / 4 }
        log.write(.info, "last")
        try read { text.hasSuffix("last\n") }
        let words = text.split(separator: "\n").compactMap { $0.split(separator: " ").last }
        let dropped = words.compactMap { Int($0) }.reduce(0, +)
        #expect(dropped > 0 && dropped + words.count { $0.hasPrefix("x") } == 500)
    }

    @Test
    func `A journal that does not read costs lines, which are counted`() throws {
        var pair: [Int32] = [-1, -1]
        try #require(socketpair(AF_UNIX, Int32(SOCK_STREAM.rawValue), 0, &pair) == 0)
        let writer = Descriptor(owning: pair[0])
        let reader = Descriptor(owning: pair[1])
        var size: Int32 = 4096
        try #require(setsockopt(writer.number, SOL_SOCKET, SO_SNDBUF, &size, 4) == 0)
        var status = stat()
        try #require(fstat(writer.number, &status) == 0)
        let stream = "\(status.st_dev):\(status.st_ino)"
        let log = ProgramLog(program: "havend", format: .text, descriptor: writer.number, journalStream: stream)
        for _ in 0..<1000 { log.write(.info, "x") }
        let written = try reader.read(upTo: 1 << 20).count { $0 == 0x0A }
        log.write(.error, "y")
        let rest = String(decoding: try reader.read(upTo: 1 << 20), as: UTF8.self)
        #expect(rest == "<4>log lines dropped because the journal did not read them: \(1000 - written)\n<3>y\n")

        ProgramLog(program: "havend", format: .text, descriptor: writer.number, journalStream: "1:1").write(.info, "z")
        #expect(String(decoding: try reader.read(upTo: 4096), as: UTF8.self).hasSuffix(" info havend: z\n"))
    }
}
