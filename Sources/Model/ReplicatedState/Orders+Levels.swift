extension NodeReport {
    /// The report as it is sent in a session of that protocol level.
    public func limited(to level: UInt8) -> NodeReport {
        guard level < 7 else { return self }
        var report: NodeReport = self
        report.takenAddresses = nil
        guard level < 6 else { return report }
        report.silentAddresses = nil
        report.health?.takeover = nil
        report.health?.holds = nil
        guard level < 5 else { return report }
        report.devices?.systemUUID = nil
        guard level < 4 else { return report }
        (report.diskDelay, report.probes, report.health) = (nil, nil, nil)
        guard level < 3 else { return report }
        (report.obstacles, report.storageFault, report.addresses, report.drainedThrough) = (nil, nil, nil, nil)
        report.hears = nil
        for index in report.resources.indices { report.resources[index].needsRestart = nil }
        return report
    }
}

extension OrderSheet {
    /// The sheet as it is sent in a session of that protocol level.
    public func limited(to level: UInt8) -> OrderSheet {
        guard level < 4 else { return self }
        var sheet: OrderSheet = self
        sheet.probes = nil
        guard level < 3 else { return sheet }
        (sheet.adopt, sheet.undrained) = (nil, nil)
        return sheet
    }
}
