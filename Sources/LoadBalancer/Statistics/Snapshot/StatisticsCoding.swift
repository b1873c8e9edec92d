import Balancing
public import Bytes
import LoadBalancerModel

/// The binary form in which a snapshot travels between the proxy and the agent; JSON would take too long.
///
/// Every value is preceded by its field's number, and a reader skips numbers that it does not know. The sender may
/// therefore be a later version.
extension ProxyStatistics {
    /// The bytes that `init(parsing:)` reads.
    public var encoded: [UInt8] {
        var writer: ByteWriter = ByteWriter()
        process.encode(into: &writer)
        writer.write(UInt32(listeners.count))
        for listener in listeners { listener.encode(into: &writer) }
        return writer.bytes
    }

    /// Reads untrusted bytes.
    public init(parsing bytes: [UInt8]) throws(WireError) {
        var reader: ByteReader = unsafe ByteReader(bytes.span.bytes)
        self.init(process: try ProcessStatistics(parsing: &reader))
        var rows: Int = 0
        for _ in 0..<(try reader.readUInt32()) {
            listeners.append(try ListenerStatistics(parsing: &reader, rows: &rows))
        }
        try reader.finish()
    }
}

private enum CodingLimits {
    /// More rows than any configuration has.
    ///
    /// A row takes far more memory than its shortest encoding.
    static let rows: Int = 32_768
    static let textBytes: Int = 4096
}

extension ProcessStatistics {
    fileprivate func encode(into writer: inout ByteWriter) {
        for text in [version, releaseDate, node] { writer.write(text: text) }
        for field in Field.allCases { writer.write(field.rawValue, self[field]) }
        writer.write(ByteWriter.endOfFields)
    }

    fileprivate init(parsing reader: inout ByteReader) throws(WireError) {
        self.init()
        version = try reader.readText()
        releaseDate = try reader.readText()
        node = try reader.readText()
        while let number: Int = try reader.readFieldNumber() {
            let value: Int64 = Int64(bitPattern: try reader.readUInt64())
            if let field: Field = Field(rawValue: number) { self[field] = value }
        }
    }
}

extension ListenerStatistics {
    fileprivate func encode(into writer: inout ByteWriter) {
        writer.write(text: name)
        writer.write(UInt32(clamping: id))
        writer.write(flag: isHTTP)
        let rows: [StatisticsRow] = rows
        writer.write(UInt16(rows.count))
        for row in rows { row.encode(into: &writer) }
        let counts: [UInt64] = latency?.counts ?? []
        writer.write(UInt8(counts.count))
        for count in counts { writer.write(count) }
        writer.write(latency?.sum ?? 0)
    }

    fileprivate init(parsing reader: inout ByteReader, rows total: inout Int) throws(WireError) {
        self.init(name: try reader.readText(), id: Int(try reader.readUInt32()), isHTTP: try reader.readUInt8() != 0)
        let rows: Int = Int(try reader.readUInt16())
        total += max(1, rows)
        guard total <= CodingLimits.rows else { throw .invalid("number of rows") }
        for _ in 0..<rows {
            let row: StatisticsRow = try StatisticsRow(parsing: &reader)
            switch row.kind {
            case .frontend: frontend = row
            case .backend: backend = row
            case .server: servers.append(row)
            }
        }
        var histogram: LatencyHistogram = LatencyHistogram()
        histogram.counts = []
        for _ in 0..<(try reader.readUInt8()) { histogram.counts.append(try reader.readUInt64()) }
        histogram.sum = try reader.readUInt64()
        if histogram.counts.count == LatencyHistogram.bounds.count + 1 { latency = histogram }
    }
}

extension StatisticsRow {
    private static let textFields: [StatisticsField] = StatisticsField.allCases.filter { $0.tags.type == "str" }

    fileprivate func encode(into writer: inout ByteWriter) {
        writer.write(kind.rawValue)
        writer.write(text: name)
        writer.write(text: state.rawValue)
        for field in Self.fields { writer.write(field.rawValue, self[field]) }
        writer.write(ByteWriter.endOfFields)
        for field in Self.textFields {
            guard let text: String = self[text: field] else { continue }
            writer.write(UInt8(field.rawValue))
            writer.write(text: text)
        }
        writer.write(ByteWriter.endOfFields)
        if kind == .server { (details ?? ServerDetails()).encode(into: &writer) }
    }

    private static let fields: [StatisticsField] = StatisticsField.allCases

    fileprivate init(parsing reader: inout ByteReader) throws(WireError) {
        guard let kind: Kind = Kind(rawValue: try reader.readUInt8()) else { throw .invalid("kind of row") }
        self.init(kind, name: try reader.readText())
        state = ServerStatus(rawValue: try reader.readText()) ?? .down
        while let number: Int = try reader.readFieldNumber() {
            let value: Int64 = Int64(bitPattern: try reader.readUInt64())
            if let field: StatisticsField = StatisticsField(rawValue: number) { self[field] = value }
        }
        while let number: Int = try reader.readFieldNumber() {
            let text: String = try reader.readText()
            if let field: StatisticsField = StatisticsField(rawValue: number) { self[text: field] = text }
        }
        if kind == .server { details = try ServerDetails(parsing: &reader) }
    }
}

extension ServerDetails {
    fileprivate func encode(into writer: inout ByteWriter) {
        for text in [address, host, checkAddress] { writer.write(text: text ?? "") }
        for number in [port, initialWeight, checkPort, agentPort] { writer.write(number) }
        writer.write(flag: usesTLS)
        // An agent that knows only the first bit never pauses a check.
        let checks: UInt8 = (isChecked ? 1 : 0) | (isCheckPaused ? 2 : 0) | (isAgentPaused ? 4 : 0)
        writer.write(checks)
        writer.write(flag: isDraining)
        for number in [latencySum, latencyCount] { writer.write(number) }
        writer.write(text: configuredState.rawValue)
        writer.write(configuredWeight)
    }

    fileprivate init(parsing reader: inout ByteReader) throws(WireError) {
        self.init()
        address = try reader.readOptionalText()
        host = try reader.readOptionalText()
        checkAddress = try reader.readOptionalText()
        port = try reader.readUInt16()
        initialWeight = try reader.readUInt16()
        checkPort = try reader.readUInt16()
        agentPort = try reader.readUInt16()
        usesTLS = try reader.readUInt8() != 0
        let checks: UInt8 = try reader.readUInt8()
        (isChecked, isCheckPaused, isAgentPaused) = (checks & 1 != 0, checks & 2 != 0, checks & 4 != 0)
        isDraining = try reader.readUInt8() != 0
        latencySum = try reader.readUInt64()
        latencyCount = try reader.readUInt64()
        configuredState = ServerAdminState(rawValue: try reader.readText()) ?? .ready
        configuredWeight = try reader.readUInt16()
    }
}

extension ByteWriter {
    fileprivate static let endOfFields: UInt8 = 255

    fileprivate mutating func write(text: String) { writeCounted(Array(text.utf8.prefix(CodingLimits.textBytes))) }

    fileprivate mutating func write(flag: Bool) { write(UInt8(flag ? 1 : 0)) }

    fileprivate mutating func write(_ field: Int, _ value: Int64?) {
        guard let value else { return }
        write(UInt8(field))
        write(UInt64(bitPattern: value))
    }
}

extension ByteReader {
    fileprivate mutating func readText() throws(WireError) -> String {
        String(decoding: try readCounted(limit: CodingLimits.textBytes), as: UTF8.self)
    }

    fileprivate mutating func readOptionalText() throws(WireError) -> String? {
        let text: String = try readText()
        return text.isEmpty ? nil : text
    }

    fileprivate mutating func readFieldNumber() throws(WireError) -> Int? {
        let number: UInt8 = try readUInt8()
        return number == ByteWriter.endOfFields ? nil : Int(number)
    }
}
