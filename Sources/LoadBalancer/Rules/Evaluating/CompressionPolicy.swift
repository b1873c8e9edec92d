import HTTP1
import RuleLanguage

/// Decides which responses are compressed, by HAProxy's conditions.
final class CompressionPolicy: Sendable {
    private static let acceptEncoding: HeaderName = HeaderName("Accept-Encoding")
    private static let contentEncoding: HeaderName = HeaderName("Content-Encoding")
    private static let contentType: HeaderName = HeaderName("Content-Type")
    private static let cacheControl: HeaderName = HeaderName("Cache-Control")
    private static let entityTag: HeaderName = HeaderName("ETag")
    private static let vary: HeaderName = HeaderName("Vary")
    private static let userAgent: HeaderName = HeaderName("User-Agent")
    private static let noTransform: [UInt8] = Array("no-transform".utf8)
    private static let multipart: [UInt8] = Array("multipart".utf8)
    private static let oldBrowser: [UInt8] = Array("Mozilla/4".utf8)
    /// The quality of a coding without `q`, in thousandths.
    private static let fullQuality: Int = 1000

    private let algorithms: [(algorithm: CompressionAlgorithm, token: [UInt8])]
    private let types: [[UInt8]]
    private let offloads: Bool

    init(_ settings: Compression) {
        algorithms = settings.algorithms.map { ($0, Array($0.token.utf8)) }
        types = settings.types.map { Array($0.utf8) }
        offloads = settings.offloads
    }

    // MARK: Requests

    /// The algorithm that the client prefers; nil if it accepts none.
    static func negotiate(
        pool: CompressionPolicy?,
        listener: CompressionPolicy?,
        _ sampler: inout Sampler
    ) -> CompressionAlgorithm? {
        // Such browsers fail on compressed pages, and HTTP/1.0 has no chunks.
        let isOld: Bool = sampler.firstHeader(userAgent.lowercase).map { sampler.arena.starts($0, oldBrowser) } ?? false
        guard !isOld, sampler.message.minorVersion == 1,
            let policy: CompressionPolicy = pool?.algorithms.isEmpty == false ? pool : listener
        else { return nil }
        var best: (algorithm: CompressionAlgorithm?, quality: Int) = (nil, 0)
        for element in elements(of: acceptEncoding, sampler) {
            let end: Int = sampler.arena.firstIndex(of: ";", in: element) ?? element.upperBound
            let name: Text = sampler.arena.trimmed(element.lowerBound..<end)
            let quality: Int = quality(end..<element.upperBound, sampler.arena)
            let isAny: Bool = name.count == 1 && sampler.arena[name.lowerBound] == UInt8(ascii: "*")
            guard quality > best.quality,
                let match = policy.algorithms.first(where: { isAny || sampler.arena.equals(name, lowercase: $0.token) })
            else { continue }
            best = (match.algorithm, quality)
        }
        if best.algorithm != nil, pool?.offloads == true || listener?.offloads == true {
            MessageEditor.remove(acceptEncoding, &sampler)
        }
        return best.algorithm
    }

    /// The `q` among the parameters of a coding, in thousandths.
    private static func quality(_ parameters: Text, _ arena: borrowing Arena) -> Int {
        guard let sign: Int = arena.firstIndex(of: "=", in: parameters) else { return fullQuality }
        var (quality, weight): (Int, Int) = (0, fullQuality)
        for index in arena.trimmed((sign + 1)..<parameters.upperBound) where arena[index] != UInt8(ascii: ".") {
            guard arena[index].isDigit else { break }
            quality += Int(arena[index] - 0x30) * weight
            weight /= 10
        }
        return min(quality, fullQuality)
    }

    private static func elements(of name: HeaderName, _ sampler: borrowing Sampler) -> [Text] {
        var all: [Text] = []
        for header in sampler.message.headers where sampler.arena.equals(header.name, lowercase: name.lowercase) {
            var rest: Text? = header.value
            while let element: Text = sampler.arena.nextElement(of: &rest) { all.append(element) }
        }
        return all
    }

    // MARK: Responses

    /// Whether a response with a delimited body may be compressed.
    static func allows(pool: CompressionPolicy?, listener: CompressionPolicy?, _ sampler: inout Sampler) -> Bool {
        let tags: [Text] = elements(of: entityTag, sampler)
        guard sampler.message.minorVersion == 1, (200...203).contains(sampler.message.status),
            sampler.firstHeader(contentEncoding.lowercase) == nil, tags.count <= 1,
            tags.allSatisfy({ $0.count >= 2 && sampler.arena[$0.upperBound - 1] == UInt8(ascii: "\"") }),
            !elements(of: cacheControl, sampler).contains(where: { sampler.arena.equals($0, lowercase: noTransform) })
        else { return false }
        let types: [[UInt8]] = (pool?.types.isEmpty == false ? pool : listener)?.types ?? []
        guard let type: Text = sampler.firstHeader(contentType.lowercase) else { return types.isEmpty }
        func starts(_ start: [UInt8]) -> Bool { sampler.arena.equals(type.prefix(start.count), lowercase: start) }
        return !starts(multipart) && (types.isEmpty || types.contains(where: starts))
    }

    /// Makes the head describe a compressed, chunked body; false if it has too many headers for that.
    static func describe(_ algorithm: CompressionAlgorithm, in sampler: inout Sampler) -> Bool {
        let addedHeaders: Int = 3
        guard sampler.message.headers.count + addedHeaders <= Message.mostHeaders else { return false }
        sampler.message.headers.removeAll { $0.kind == .contentLength || $0.kind == .transferEncoding }
        for index in sampler.message.headers.indices {
            let header: Message.Header = sampler.message.headers[index]
            // The bytes differ from the server's, so a strong validator becomes weak (RFC 9110 §8.8.1).
            guard sampler.arena.equals(header.name, lowercase: entityTag.lowercase),
                header.value.first.map({ sampler.arena[$0] }) == UInt8(ascii: "\"")
            else { continue }
            let start: Int = sampler.arena.append(literal: "W/").lowerBound
            sampler.message.headers[index].value = start..<sampler.arena.copy(header.value).upperBound
        }
        for (name, value) in [
            (contentEncoding, algorithm.token), (HeaderName("Transfer-Encoding"), "chunked"), (vary, "Accept-Encoding"),
        ] {
            let text: Text = sampler.arena.append(Array(value.utf8))
            _ = MessageEditor.add(name, text, &sampler)
        }
        return true
    }
}

extension Arena {
    fileprivate func starts(_ text: Text, _ bytes: [UInt8]) -> Bool { equals(text.prefix(bytes.count), bytes) }
}
