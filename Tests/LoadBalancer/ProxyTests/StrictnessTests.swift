import Foundation
import LinuxIO
import LoadBalancerModel
import Primitives
import ProxyControl
import TestSupport
import Testing

/// Raw requests with what a strict server answers, run through a whole proxy.
@Suite
struct StrictnessTests {
    struct Case: Codable {
        var id: String
        var expect: String
        var payload: Data
        /// What HAProxy made of it.
        var haproxy: Peer

        struct Peer: Codable {
            /// As a server got it; empty where it was refused.
            var forwarded: String?
            /// The collection holds no more bytes of it.
            static let mostKept = 3000
        }

        private enum CodingKeys: String, CodingKey {
            case id, expect, haproxy
            case payload = "payload_base64"
        }

        /// Statuses that the expectation's text allows; 0 stands for a connection that closes without an answer.
        var allowed: Set<Int> {
            if expect == "any" { return Set(0...599) }
            if expect.hasPrefix("Reject/drop") { return [0, 400, 501] }
            var allowed: Set<Int> = []
            // What follows "warn" or "fail" is tolerated by the collection, not by us.
            for part in expect.split(whereSeparator: { ",;".contains($0) }) {
                if part.contains("warn") || part.contains("fail") { continue }
                for word in part.split(whereSeparator: { !$0.isNumber && !$0.isLetter }) {
                    if word.contains("2xx") { allowed.insert(200) }
                    if expect == "2xx + close" { return allowed }
                    if word.count == 3, let status = Int(word), status != 101 { allowed.insert(status) }
                }
                if part.contains("close") || part.contains("timeout") { allowed.formUnion([0, 400, 408]) }
            }
            // The rest is about what the origin does; the proxy passes such requests on.
            let isOriginMatter = ["405 + Allow header", "!101", "non-1xx response", "204 without CL"].contains(expect)
            return isOriginMatter ? [200] : allowed
        }
    }

    @Test
    func `Every raw request of the corpus is answered as a strict server does`() throws {
        try send(
            Checkout.root + "/Tests/Corpus/http/requests.json",
            deliberate: ["absolute-target", "chunk-extension", "connection-option"]
        )
    }

    @Test(.enabled(if: access(collection, F_OK) == 0, "needs ../shared/data/http/requests.json"))
    func `Every raw request is answered as a strict server does`() throws {
        try send(Self.collection, deliberate: Set(Self.deliberate.keys))
    }

    /// Sends a file's requests; only those in `deliberate` may reach the server in another form than through HAProxy.
    private func send(_ file: String, deliberate: Set<String>) throws {
        let (proxy, origin, endpoint) = try TestProxy.withOrigin(threads: 1)
        try proxy.apply([
            PlannedListener(
                .test(endpoint, [origin]) {
                    $0.timeouts.httpRequest = TestProxy.briefTimeout
                    $0.timeouts.client = TestProxy.briefTimeout
                }
            )
        ])
        let cases = try JSONDecoder().decode([Case].self, from: Data(contentsOf: URL(filePath: file)))
        #expect(cases.count > 50)
        var differences: Set<String> = []
        for test in cases {
            let before = origin.requests
            let request = Self.replace([UInt8](test.payload), "@@HOST@@", endpoint.description)
            let client = try TestClient(endpoint)
            try? client.send(request)
            var response = try? client.response(toHead: test.id.contains("HEAD"))
            if response?.status == 100 { response = try? client.response() }
            let status = response?.status ?? 0
            #expect(test.allowed.contains(status), "\(test.id): \(status), expected \(test.expect)")
            if let response {
                #expect(response.hasDate, "\(test.id): \(response.fields)")
                if test.expect == "2xx + close" { #expect(status == 200 && client.isClosed(), "\(test.id)") }
            }
            guard origin.requests > before else { continue }
            let reached = Reading(String(decoding: origin.lastRequest, as: UTF8.self), host: "\(endpoint)")
            let peer = Reading(test.haproxy.forwarded ?? "", host: "\(endpoint)")
            #expect(reached.isUnambiguous, "\(test.id): \(reached)")
            let isCut = test.haproxy.forwarded?.utf8.count == Case.Peer.mostKept
            guard reached != peer, !isCut else { continue }
            differences.insert(test.id)
            #expect(deliberate.contains(test.id), "\(test.id): \(reached), with HAProxy \(peer)")
        }
        #expect(differences == deliberate, "these differ no more: \(deliberate.subtracting(differences))")
    }

    /// Where a server gets something else of us than of HAProxy, and why.
    private static let deliberate = [
        "COMP-ABSOLUTE-FORM": "a server is asked for a path, whatever form the client gave it",
        "COMP-CHUNKED-EXTENSION": "bodies are checked and passed on unchanged, their extensions too",
        "COMP-NO-1XX-HTTP10": "a client of HTTP/1.0 knows no 100, so that the server is not asked for one",
        "X-HOPBYHOP": "a field that Connection names ends here (RFC 9110 §7.6.1)",
    ]

    /// A request as a server reads it.
    struct Reading: Equatable {
        var line: Substring
        /// `name: value` of all that is not about the hop, in the order of names.
        var fields: [String]
        var body: String

        /// Fields that each hop writes itself.
        private static let own = [
            "connection", "keep-alive", "proxy-connection", "te", "upgrade", "x-forwarded-for",
        ]

        init(_ text: String, host: String) {
            let text = text.replacingOccurrences(of: "127.0.0.1:@@P@@", with: host)
            let end = text.range(of: "\r\n\r\n")
            let lines = text[..<(end?.lowerBound ?? text.endIndex)].components(separatedBy: "\r\n")
            line = Substring(lines.first ?? "")
            fields = lines.dropFirst().compactMap { line in
                let parts = line.split(separator: ":", maxSplits: 1, omittingEmptySubsequences: false)
                let name = parts[0].lowercased()
                let value = parts.count > 1 ? parts[1].trimmingCharacters(in: .whitespaces) : "?"
                return Self.own.contains(name) ? nil : "\(name): \(value)"
            }.sorted()
            // Names in trailers may be written in another way.
            body = end.map { text[$0.upperBound...].lowercased() } ?? ""
        }

        /// Whether nobody could find another end, or another host, than everybody else.
        var isUnambiguous: Bool {
            func count(_ names: String...) -> Int {
                fields.count { field in names.contains { field.hasPrefix($0 + ":") } }
            }
            let isClean = fields.allSatisfy { !$0.contains("\r") && !$0.contains("\n") && !$0.contains("\0") }
            return isClean && count("host") <= 1 && count("content-length", "transfer-encoding") <= 1
                && (body.isEmpty || count("content-length", "transfer-encoding") == 1)
        }
    }

    private static let collection = Checkout.shared + "/data/http/requests.json"

    private static func replace(_ bytes: [UInt8], _ mark: String, _ text: String) -> [UInt8] {
        let mark = Array(mark.utf8)
        var result: [UInt8] = []
        var at = 0
        while at < bytes.count {
            if bytes[at...].starts(with: mark) {
                result += Array(text.utf8)
                at += mark.count
            } else {
                result.append(bytes[at])
                at += 1
            }
        }
        return result
    }
}

extension TestResponse {
    /// Whether it says once, and in HTTP's way, when it was made (RFC 9110 §6.6.1).
    fileprivate var hasDate: Bool {
        let pattern = /[A-Z][a-z]{2}, \d{2} [A-Z][a-z]{2} \d{4} \d{2}:\d{2}:\d{2} GMT/
        let dates = all("date")
        return dates.count == 1 && dates[0].wholeMatch(of: pattern) != nil
    }
}
