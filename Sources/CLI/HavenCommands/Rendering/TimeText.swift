import Primitives

/// Times for people.
enum TimeText {
    /// `3d 4h`, `12m 5s`, `3.2s`: the two largest units, tenths below a minute.
    static func duration(_ time: Milliseconds) -> String {
        if time.count < 60_000 {
            let tenths = (time.count + 50) / 100
            return "\(tenths / 10).\(tenths % 10)s"
        }
        let seconds = time.count / 1000
        let units: [(String, Int64)] = [("d", 86_400), ("h", 3600), ("m", 60), ("s", 1)]
        guard let first = units.firstIndex(where: { seconds >= $0.1 }) else { return "0s" }
        let large = "\(seconds / units[first].1)\(units[first].0)"
        guard first + 1 < units.count else { return large }
        let rest = seconds % units[first].1 / units[first + 1].1
        return rest == 0 ? large : "\(large) \(rest)\(units[first + 1].0)"
    }

    /// `2026-11-22 18:04:05 UTC`, from milliseconds since 1970.
    static func date(_ milliseconds: Int64) -> String {
        let seconds = milliseconds.quotientAndRemainder(dividingBy: 1000).quotient
        let (days, second) = (floorDivide(seconds, 86_400), seconds - floorDivide(seconds, 86_400) * 86_400)
        let date: CivilDate = CivilDate(daysSince1970: Int(days))
        let time = [second / 3600, second / 60 % 60, second % 60].map { $0.zeroPadded(to: 2) }.joined(separator: ":")
        return "\(date.year)-\(date.month.zeroPadded(to: 2))-\(date.day.zeroPadded(to: 2)) \(time) UTC"
    }

    private static func floorDivide(_ left: Int64, _ right: Int64) -> Int64 {
        left >= 0 ? left / right : (left - right + 1) / right
    }
}
