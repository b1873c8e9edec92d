import Glibc
import Primitives
import Testing

@Suite
struct CivilDateTests {
    @Test
    func `Every day from 1600 to 2400 has the date that the C library gives it`() {
        let wrong = (-135_140...157_420).filter { day in
            var (seconds, expected) = (day * 86_400, tm())
            gmtime_r(&seconds, &expected)
            let date = CivilDate(daysSince1970: day)
            return (date.year, date.month, date.day)
                != (Int(expected.tm_year) + 1900, Int(expected.tm_mon) + 1, Int(expected.tm_mday))
        }
        #expect(wrong.isEmpty)
    }
}
