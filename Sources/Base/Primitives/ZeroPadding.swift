extension BinaryInteger {
    /// The digits of a number that is not negative, with leading zeros up to `width`.
    public func zeroPadded(to width: Int, radix: Int = 10, uppercase: Bool = false) -> String {
        let digits: String = String(self, radix: radix, uppercase: uppercase)
        return String(repeating: "0", count: Swift.max(0, width - digits.utf8.count)) + digits
    }
}
