/// Reads the part of XML 1.0 that agents and clusters write: elements, attributes, text, character data, comments, the five
/// named entities and character references.
struct XMLReader {
    /// What opens and closes parts of a document.
    private enum Mark: String {
        case instruction = "<?"
        case instructionEnd = "?>"
        case comment = "<!--"
        case commentEnd = "-->"
        case data = "<![CDATA["
        case dataEnd = "]]>"
        case closing = "</"
        case emptyEnd = "/>"
        case declaration = "<!"

        var bytes: String.UTF8View { rawValue.utf8 }
    }

    private let bytes: [UInt8]
    private let limits: XMLLimits
    private var position = 0
    private var elements = 0
    /// The line of byte `counted`.
    private var line = 1
    private var counted = 0

    private init(_ bytes: [UInt8], _ limits: XMLLimits) {
        self.bytes = bytes
        self.limits = limits
    }

    static func root(of bytes: [UInt8], _ limits: XMLLimits) throws(XMLError) -> XMLElement {
        guard bytes.count <= limits.longest else {
            throw XMLError(offset: limits.longest, in: bytes, reason: "longer than \(limits.longest) bytes")
        }
        var reader = XMLReader(bytes, limits)
        // Some agents print warnings first.
        if !limits.isStrict { while let byte = reader.peek(), byte != UInt8(ascii: "<") { reader.position += 1 } }
        try reader.skipProlog()
        guard reader.peek() == UInt8(ascii: "<") else { throw reader.failure("no root element") }
        let root = try reader.element(depth: 0)
        if limits.isStrict {
            try reader.skipProlog()
            guard reader.peek() == nil else {
                throw reader.failure("unexpected content after the end of <\(root.name)>")
            }
        }
        return root
    }

    /// The line of the next byte.
    private mutating func currentLine() -> Int {
        while counted < position {
            if bytes[counted] == UInt8(ascii: "\n") { line += 1 }
            counted += 1
        }
        return line
    }

    private func peek(_ ahead: Int = 0) -> UInt8? {
        position + ahead < bytes.count ? bytes[position + ahead] : nil
    }

    private func failure(_ reason: String) -> XMLError {
        XMLError(offset: position, in: bytes, reason: reason)
    }

    private func starts(_ text: Mark) -> Bool {
        var index = position
        for byte in text.bytes {
            guard index < bytes.count, bytes[index] == byte else { return false }
            index += 1
        }
        return true
    }

    /// Moves behind the next occurrence and returns where it began.
    private mutating func skip(past text: Mark) throws(XMLError) -> Int {
        let wanted = Array(text.bytes)
        var index = position
        while index + wanted.count <= bytes.count {
            if bytes[index] == wanted[0], bytes[index..<index + wanted.count].elementsEqual(wanted) {
                position = index + wanted.count
                return index
            }
            index += 1
        }
        throw failure("expected \"\(text.rawValue)\"")
    }

    private mutating func skipSpace() {
        while let byte = peek(), Self.isSpace(byte) { position += 1 }
    }

    private static func endsName(_ byte: UInt8) -> Bool {
        switch byte {
        case UInt8(ascii: "="), UInt8(ascii: "/"), UInt8(ascii: ">"), UInt8(ascii: "<"), UInt8(ascii: "\""),
            UInt8(ascii: "'"):
            true
        default: false
        }
    }

    private static func isSpace(_ byte: UInt8) -> Bool { byte == 0x20 || (0x09...0x0D).contains(byte) }

    private mutating func skipProlog() throws(XMLError) {
        while true {
            skipSpace()
            if starts(.instruction) {
                _ = try skip(past: .instructionEnd)
            } else if starts(.comment) {
                _ = try skip(past: .commentEnd)
            } else if starts(.declaration) {
                if limits.isStrict {
                    throw failure("document type declarations are rejected because they can define entities")
                }
                try skipDocumentType()
            } else {
                return
            }
        }
    }

    /// Skips `<!DOCTYPE … [ … ] >`, whose brackets may hold `>` in quotes.
    private mutating func skipDocumentType() throws(XMLError) {
        var nesting = 0
        var quote: UInt8?
        while let byte = peek() {
            position += 1
            if let open = quote {
                if byte == open { quote = nil }
                continue
            }
            switch byte {
            case UInt8(ascii: "\""), UInt8(ascii: "'"): quote = byte
            case UInt8(ascii: "<"): nesting += 1
            case UInt8(ascii: ">"):
                nesting -= 1
                if nesting == 0 { return }
            default: break
            }
        }
        throw failure("unterminated document type declaration")
    }

    private mutating func name() throws(XMLError) -> String {
        let start = position
        while let byte = peek(), !Self.isSpace(byte), !Self.endsName(byte) { position += 1 }
        guard position > start else { throw failure("expected a name") }
        return String(decoding: bytes[start..<position], as: UTF8.self)
    }

    private mutating func element(depth: Int) throws(XMLError) -> XMLElement {
        elements += 1
        guard depth < limits.deepest else { throw failure("elements are nested more than \(limits.deepest) deep") }
        guard elements <= limits.mostElements else { throw failure("more than \(limits.mostElements) elements") }
        let line = currentLine()
        position += 1
        var element = XMLElement(name: try name(), line: line)
        while true {
            skipSpace()
            if starts(.emptyEnd) {
                position += 2
                return element
            }
            if peek() == UInt8(ascii: ">") {
                position += 1
                try content(of: &element, depth: depth)
                return element
            }
            let key = try name()
            skipSpace()
            // Not by name: after a quote too many it is a part of a value, which may be a password.
            guard peek() == UInt8(ascii: "=") else { throw failure("attribute without a value") }
            position += 1
            skipSpace()
            element.attributes[key] = try quoted()
        }
    }

    private mutating func quoted() throws(XMLError) -> String {
        guard let quote = peek(), quote == UInt8(ascii: "\"") || quote == UInt8(ascii: "'") else {
            throw failure("unquoted attribute value")
        }
        position += 1
        let start = position
        while let byte = peek(), byte != quote { position += 1 }
        guard peek() == quote else { throw failure("unterminated attribute value") }
        defer { position += 1 }
        return try text(start..<position)
    }

    private mutating func content(of element: inout XMLElement, depth: Int) throws(XMLError) {
        var collected = ""
        while let byte = peek() {
            guard byte == UInt8(ascii: "<") else {
                let start = position
                while let next = peek(), next != UInt8(ascii: "<") { position += 1 }
                collected += try text(start..<position)
                continue
            }
            if starts(.closing) {
                position += 2
                let closed = try name()
                guard closed == element.name else { throw failure("</\(closed)> does not match <\(element.name)>") }
                skipSpace()
                guard peek() == UInt8(ascii: ">") else { throw failure("unterminated </\(closed)") }
                position += 1
                element.text = Self.trimmed(collected)
                return
            }
            if starts(.comment) {
                _ = try skip(past: .commentEnd)
            } else if starts(.data) {
                position += 9
                let start = position
                let end = try skip(past: .dataEnd)
                collected += String(decoding: bytes[start..<end], as: UTF8.self)
            } else if starts(.instruction) {
                _ = try skip(past: .instructionEnd)
            } else {
                element.children.append(try self.element(depth: depth + 1))
            }
        }
        throw failure("<\(element.name)> is not closed")
    }

    private static func trimmed(_ text: String) -> String {
        let bytes = Array(text.utf8)
        guard let first = bytes.firstIndex(where: { !isSpace($0) }), let last = bytes.lastIndex(where: { !isSpace($0) })
        else { return "" }
        return String(decoding: bytes[first...last], as: UTF8.self)
    }

    /// Replaces references; where that is allowed, one that is unknown stays as it is written: agents do write a bare `&`.
    private func text(_ range: Range<Int>) throws(XMLError) -> String {
        guard bytes[range].contains(UInt8(ascii: "&")) else { return String(decoding: bytes[range], as: UTF8.self) }
        var result: [UInt8] = []
        var index = range.lowerBound
        while index < range.upperBound {
            guard bytes[index] == UInt8(ascii: "&"),
                let end = bytes[index..<min(index + 12, range.upperBound)].firstIndex(of: UInt8(ascii: ";")),
                let replacement = Self.reference(bytes[index + 1..<end])
            else {
                if limits.isStrict, bytes[index] == UInt8(ascii: "&") {
                    throw XMLError(offset: index, in: bytes, reason: "unknown entity or character reference")
                }
                result.append(bytes[index])
                index += 1
                continue
            }
            result += replacement
            index = end + 1
        }
        return String(decoding: result, as: UTF8.self)
    }

    private static func reference(_ name: ArraySlice<UInt8>) -> [UInt8]? {
        let name = String(decoding: name, as: UTF8.self)
        switch name {
        case "lt": return [UInt8(ascii: "<")]
        case "gt": return [UInt8(ascii: ">")]
        case "amp": return [UInt8(ascii: "&")]
        case "quot": return [UInt8(ascii: "\"")]
        case "apos": return [UInt8(ascii: "'")]
        default: break
        }
        guard name.hasPrefix("#") else { return nil }
        let digits = name.dropFirst()
        let number = digits.hasPrefix("x") ? UInt32(digits.dropFirst(), radix: 16) : UInt32(digits, radix: 10)
        guard let number, number != 0, let scalar = Unicode.Scalar(number) else { return nil }
        return Array(String(Character(scalar)).utf8)
    }
}
