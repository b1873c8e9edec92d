internal import Primitives

extension SimulatedBMC {
    /// Opens, carries out and answers a command of a session.
    mutating func carryOut(_ packet: [UInt8], now: Instant) -> [[UInt8]] {
        guard let (key, message) = unseal(packet), message.count >= 7, var session = sessions[key] else { return [] }
        let command = message[5]
        guard !drops(.command(command)) else { return [] }
        session.commands += 1
        for case .forgets(after: let count) in faults where session.commands > count {
            guard happens(.forgets(after: count), times: 1) else { break }
            sessions[key] = nil
            return []
        }
        for case .restarts(after: let count, for: let time) in faults where session.commands > count {
            guard happens(.restarts(after: count, for: time), times: 1) else { break }
            sessions = [:]
            silentUntil = now + time
            return []
        }
        let (code, data) = result(of: command, Array(message[6...].dropLast()), &session, now: now)
        let answer = seal(answer(to: message, code: code, data), for: &session)
        // A closed session is gone.
        sessions[key] = command == 0x3C ? nil : session
        let before = faults.contains(.reorders) ? lastAnswer.map { [$0] } ?? [] : []
        lastAnswer = answer
        return losesAnswer(.command(command)) ? before : before + sent(answer)
    }

    private mutating func result(
        of command: UInt8,
        _ data: [UInt8],
        _ session: inout SimulatedSession,
        now: Instant
    ) -> (UInt8, [UInt8]) {
        for case .busy(let times) in faults where happens(.busy(times), times: times) { return (0xC0, []) }
        for case .completes(command, let code) in faults { return (code, []) }
        switch (command, data.first ?? 0) {
        case (0x3B, let wanted):
            guard wanted <= session.highestPrivilege else { return (0x81, []) }
            session.privilege = wanted
            return (0, [wanted])
        case (0x01, _): return (0, [isOn(now: now) ? 0x21 : 0x20, 0x10, 0x40])
        case (0x02, let control):
            guard session.privilege >= 3 else { return (0xD4, []) }
            carriedOut.append([command] + data)
            switchPower(control, now: now)
            return (0, [])
        case (0x37, _): return systemGUID.map { (0, $0) } ?? (0xC1, [])
        case (0x3C, _): return (0, [])
        default: return (0xC1, [])
        }
    }

    private mutating func switchPower(_ control: UInt8, now: Instant) {
        if control == 1 { setPower(true, at: now) }
        guard control == 0, !faults.contains(.stuck) else { return }
        for case .slowOff(let delay) in faults {
            // A second "off" does not begin anew.
            if isOn(now: now), happens(.slowOff(delay), times: 1) { setPower(false, at: now + delay) }
            return
        }
        setPower(false, at: now)
        for case .comesBack(let delay) in faults where happens(.comesBack(delay), times: 1) {
            setPower(true, at: now + delay)
        }
    }
}
