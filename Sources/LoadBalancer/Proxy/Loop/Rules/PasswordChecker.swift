import CLinux
import CTLS
import Glibc
import Primitives
import RuleLanguage

/// Checks the passwords of `http_auth` for one loop.
///
/// A crypt(3) hash takes milliseconds, during which the loop is blocked. So accepted passwords are remembered, and
/// hashing has a budget: when guesses have used it up, only remembered passwords are accepted until it has refilled.
struct PasswordChecker {
    private typealias Crypt =
        @convention(c) (UnsafePointer<CChar>, UnsafePointer<CChar>, UnsafeMutableRawPointer, Int32)
        -> UnsafePointer<CChar>?

    /// The most passwords that are remembered.
    private static let remembered: Int = 1024
    /// The longest password that is hashed: libxcrypt's limit.
    private static let longestPassword: Int = 511
    /// The processor time that hashing may take at once, in nanoseconds.
    private static let burst: Int64 = 2_000_000_000
    /// In the long run, hashing may take one part in this many of the loop's time.
    private static let share: Int64 = 5
    /// The size of libxcrypt's `struct crypt_data`.
    private static let workBytes: Int = 32_768

    /// Loaded at first use, because distributions name the library differently and most clusters never need it.
    private static let crypt: Crypt? = {
        let library: UnsafeMutableRawPointer? = dlopen("libcrypt.so.1", RTLD_NOW) ?? dlopen("libcrypt.so.2", RTLD_NOW)
        guard let library, let symbol: UnsafeMutableRawPointer = dlsym(library, "crypt_rn") else {
            Journal.write("hashed passwords are refused because libxcrypt is missing; install libcrypt1 or libxcrypt")
            return nil
        }
        return unsafeBitCast(symbol, to: Crypt.self)
    }()

    /// The password that was accepted, by its hash.
    private var accepted: [String: [UInt8]] = [:]
    private var budget: Int64 = Self.burst
    private var refilled: Int64 = 0

    mutating func accepts(_ password: Span<UInt8>, for user: UserList.User) -> Bool {
        let given: [UInt8] = password.withUnsafeBufferPointer { Array($0) }
        let stored: String = user.password.exposed
        guard user.isHashed else { return Self.areEqual(given, Array(stored.utf8)) }
        if let known: [UInt8] = accepted[stored], Self.areEqual(given, known) { return true }
        guard given.count <= Self.longestPassword, !given.contains(0), hasBudget() else { return false }
        let start: Int64 = haven_clock(CLOCK_THREAD_CPUTIME_ID)
        let isRight: Bool = Self.hash(given, like: stored).map { Self.areEqual($0, Array(stored.utf8)) } ?? false
        budget -= haven_clock(CLOCK_THREAD_CPUTIME_ID) - start
        if isRight, accepted.count >= Self.remembered { accepted.removeAll() }
        if isRight { accepted[stored] = given }
        return isRight
    }

    private mutating func hasBudget() -> Bool {
        let now: Int64 = haven_clock(CLOCK_BOOTTIME)
        budget = min(Self.burst, budget + (now - refilled) / Self.share)
        refilled = now
        return budget > 0
    }

    private static func hash(_ password: [UInt8], like setting: String) -> [UInt8]? {
        if setting.hasPrefix(ApacheMD5.prefix) { return ApacheMD5.hash(password, like: setting) }
        guard let crypt else { return nil }
        var work: [UInt8] = [UInt8](repeating: 0, count: workBytes)
        let phrase: [CChar] = password.map(CChar.init(truncatingIfNeeded:)) + [0]
        return work.withUnsafeMutableBytes { space in
            guard let base: UnsafeMutableRawPointer = space.baseAddress,
                let result: UnsafePointer<CChar> = crypt(phrase, setting, base, Int32(space.count))
            else { return nil }
            return Array(String(cString: result).utf8)
        }
    }

    /// Takes the same time wherever the two differ.
    private static func areEqual(_ one: [UInt8], _ other: [UInt8]) -> Bool {
        one.count == other.count && CRYPTO_memcmp(one, other, one.count) == 0
    }
}
