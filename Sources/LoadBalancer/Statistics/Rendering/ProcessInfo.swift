/// The output of `show info`.
extension ProcessStatistics {
    private struct Line {
        let position: Int
        let name: String
        let tags: FieldTags
        let value: FieldValue?

        init(_ position: Int, _ name: String, _ tags: String, _ number: Int64?, type: String = "u32") {
            (self.position, self.name, self.tags) = (position, name, FieldTags(tags, type))
            value = number.map(FieldValue.number)
        }

        init(_ position: Int, _ name: String, _ tags: String, text: String?) {
            (self.position, self.name, self.tags) = (position, name, FieldTags(tags, "str"))
            value = text.map(FieldValue.text)
        }
    }

    /// The values that Haven has, under HAProxy's names and positions, ending with a newline.
    public func info(_ format: StatisticsFormat = .plain) -> [UInt8] {
        var bytes: [UInt8] = []
        for line in lines {
            guard let value: FieldValue = line.value else { continue }
            switch format {
            case .plain: bytes.write("\(line.name): ")
            case .typed: bytes += line.tags.typedPrefix(position: line.position, name: line.name)
            case .json:
                bytes.write(bytes.isEmpty ? "[{" : ",{")
                bytes += line.tags.jsonPrefix(position: line.position, name: line.name)
            }
            bytes.write(value, as: format)
            bytes.write(format == .json ? "}}" : "\n")
        }
        if format == .json { bytes.write("]\n") }
        return bytes
    }

    private var lines: [Line] {
        [
            Line(0, "Name", "POS", text: "Haven"),
            Line(1, "Version", "POS", text: compatibleVersion),
            Line(2, "Release_date", "POS", text: releaseDate),
            Line(3, "Nbthread", "CGS", self[.threads]),
            Line(4, "Nbproc", "CGS", 1),
            Line(5, "Process_num", "KGP", 1),
            Line(6, "Pid", "SGP", self[.processID]),
            Line(7, "Uptime", "MDP", text: self[.uptimeSeconds].map(Self.uptime)),
            Line(8, "Uptime_sec", "MDP", self[.uptimeSeconds]),
            Line(13, "Ulimit-n", "CLP", self[.descriptorLimit]),
            Line(14, "Maxsock", "CLP", self[.descriptorLimit]),
            Line(15, "Maxconn", "CLP", self[.connectionLimit]),
            Line(16, "Hard_maxconn", "CLP", self[.connectionLimit]),
            Line(17, "CurrConns", "MGP", self[.currentConnections]),
            Line(18, "CumConns", "MCP", self[.connections]),
            Line(19, "CumReq", "MCP", self[.requests]),
            Line(21, "CurrSslConns", "MGP", self[.currentTLSConnections]),
            Line(22, "CumSslConns", "MCP", self[.tlsConnections]),
            Line(23, "Maxpipes", "CLP", self[.pipeLimit]),
            Line(24, "PipesUsed", "MGP", self[.usedPipes]),
            Line(25, "PipesFree", "MGP", self[.freePipes]),
            Line(26, "ConnRate", "MRP", self[.connectionRate]),
            Line(28, "MaxConnRate", "MMP", self[.maxConnectionRate]),
            Line(29, "SessRate", "MRP", self[.connectionRate]),
            Line(31, "MaxSessRate", "MMP", self[.maxConnectionRate]),
            Line(32, "SslRate", "MRP", self[.tlsRate]),
            Line(34, "MaxSslRate", "MMP", self[.maxTLSRate]),
            Line(35, "SslFrontendKeyRate", "MGP", self[.clientKeyRate]),
            Line(36, "SslFrontendMaxKeyRate", "MMP", self[.maxClientKeyRate]),
            Line(37, "SslFrontendSessionReuse_pct", "MGP", self[.tlsReusePercent]),
            Line(38, "SslBackendKeyRate", "MRP", self[.serverKeyRate]),
            Line(39, "SslBackendMaxKeyRate", "MMP", self[.maxServerKeyRate]),
            Line(47, "Tasks", "MGP", self[.tasks]),
            Line(48, "Run_queue", "MGP", self[.runQueue]),
            Line(49, "Idle_pct", "MaP", self[.idlePercent]),
            Line(50, "node", "COS", text: node),
            Line(52, "Stopping", "MGP", self[.stopping]),
            Line(55, "Listeners", "MGP", self[.listeningSockets]),
            Line(58, "DroppedLogs", "MGP", self[.droppedLogs]),
            Line(61, "TotalBytesOut", "MGP", self[.bytesOut], type: "u64"),
            Line(66, "Build info", "POS", text: compatibleVersion),
            Line(70, "Start_time_sec", "MDP", self[.startTimeSeconds]),
        ]
    }

    /// Such as `1d 2h03m04s`.
    private static func uptime(_ seconds: Int64) -> String {
        func padded(_ number: Int64) -> String { number < 10 ? "0\(number)" : "\(number)" }
        return "\(seconds / 86_400)d \(seconds / 3600 % 24)h\(padded(seconds / 60 % 60))m\(padded(seconds % 60))s"
    }
}
