import Bytes

/// Writes compact JSON, leaving out keys whose value is nil.
struct JSONWriter {
    private(set) var bytes: [UInt8] = []

    mutating func object(_ body: (inout JSONWriter) -> Void) {
        separate()
        bytes.append(UInt8(ascii: "{"))
        body(&self)
        bytes.append(UInt8(ascii: "}"))
    }

    /// An array of objects.
    mutating func field<Element>(
        _ key: String,
        each elements: some Sequence<Element>,
        _ body: (inout JSONWriter, Element) -> Void
    ) {
        begin(key, "[")
        for element in elements { object { body(&$0, element) } }
        bytes.append(UInt8(ascii: "]"))
    }

    mutating func field(_ key: String, _ texts: [String]) {
        begin(key, "[")
        for text in texts {
            separate()
            quote(text)
        }
        bytes.append(UInt8(ascii: "]"))
    }

    mutating func field(_ key: String, _ text: String?) {
        guard let text else { return }
        begin(key, "")
        quote(text)
    }

    mutating func field(_ key: String, _ number: Int64?) { if let number { begin(key, String(number)) } }

    mutating func field(_ key: String, _ flag: Bool) { begin(key, String(flag)) }

    private mutating func begin(_ key: String, _ start: String) {
        separate()
        quote(key)
        bytes.append(UInt8(ascii: ":"))
        bytes += start.utf8
    }

    private mutating func separate() {
        guard let last: UInt8 = bytes.last, last != UInt8(ascii: "{"), last != UInt8(ascii: "[") else { return }
        bytes.append(UInt8(ascii: ","))
    }

    private mutating func quote(_ text: String) {
        bytes.append(UInt8(ascii: "\""))
        for byte in text.utf8 {
            if byte < 0x20 || byte == UInt8(ascii: "\"") || byte == UInt8(ascii: "\\") {
                bytes += JSONEscape.numeric(Unicode.Scalar(byte)).utf8
            } else {
                bytes.append(byte)
            }
        }
        bytes.append(UInt8(ascii: "\""))
    }
}
