import LoadBalancerModel
import Primitives

/// The words of a server line about encryption: of clients' connections, and of checks.
struct ServerTLSWords {
    /// Those with a value.
    static let valued = ["verify", "ca-file", "crl-file", "sni", "verifyhost", "crt", "check-sni"]
    static let known = ["ssl", "check-ssl"] + valued

    private var tls = ServerTLS()
    private var isEncrypted = false
    private var encryptsChecks = false
    private var checkName: String?
    /// Words that need one of `ssl` and `check-ssl`.
    private var dependent: [String] = []

    mutating func readEncryption() { isEncrypted = true }

    mutating func readCheckEncryption() { encryptsChecks = true }

    /// Takes a word with its value.
    mutating func set(_ word: String, _ value: String) throws(WordProblem) {
        if word == "check-sni" {
            checkName = try Self.serverName(word, value)
            return
        }
        dependent.append(word)
        switch word {
        case "verify": tls.isVerified = try Self.verification(value)
        case "ca-file": tls.authority = try Values.path(word, value)
        case "crl-file": tls.revocations = try Values.path(word, value)
        case "sni": tls.serverName = try Self.serverName(word, value)
        case "verifyhost":
            // A certificate can bear addresses, too.
            tls.verifiedHost = try IPAddress(value) == nil ? Self.hostName(word, value) : value
        default: tls.certificate = try Values.path(word, value)
        }
    }

    private static func verification(_ text: String) throws(WordProblem) -> Bool {
        switch text {
        case "required": return true
        case "none": return false
        default: throw WordProblem("verify", "verify cannot be \"\(text)\"", remedy: "give required or none")
        }
    }

    /// A name, or HAProxy's expression for one that is always the same: `str(name)`.
    private static func serverName(_ word: String, _ text: String) throws(WordProblem) -> String {
        if text.hasPrefix("str("), text.hasSuffix(")") {
            return try hostName(word, String(text.dropFirst(4).dropLast()))
        }
        return try hostName(word, text)
    }

    private static func hostName(_ word: String, _ text: String) throws(WordProblem) -> String {
        let isPlain = text.utf8.allSatisfy { byte in
            byte == UInt8(ascii: "-") || byte == UInt8(ascii: ".") || byte == UInt8(ascii: "_")
                || (UInt8(ascii: "0")...UInt8(ascii: "9")).contains(byte)
                || (UInt8(ascii: "a")...UInt8(ascii: "z")).contains(byte | 0x20)
        }
        if isPlain, (1...253).contains(text.utf8.count) { return text }
        throw WordProblem(word, "\"\(text)\" is no host name", remedy: "give a name such as keystone.example.org")
    }

    /// Puts all together, once everything else about the server is known.
    func finish(_ server: inout Server) throws(WordProblem) {
        if isEncrypted {
            server.tls = tls
        } else if !encryptsChecks, let word = dependent.first {
            throw WordProblem(word, "\"\(word)\" is given, but not \"ssl\"", remedy: "add the word ssl")
        } else if tls.serverName != nil {
            let remedy = "give check-sni NAME for checks, or add the word ssl"
            throw WordProblem("sni", "\"sni\" is about clients' connections, which are not encrypted", remedy: remedy)
        }
        try encryptChecks(of: &server)
        if let problem = server.tls?.problem ?? server.checkEncryptionProblem { throw WordProblem(problem) }
    }

    private func encryptChecks(of server: inout Server) throws(WordProblem) {
        guard let check = server.check, encryptsChecks || checkName != nil else { return }
        let goesElsewhere = check.port != nil || check.address != nil
        guard encryptsChecks || (isEncrypted && !goesElsewhere) else {
            let text = "\"check-sni\" is given, but checks are not encrypted"
            throw WordProblem("check-sni", text, remedy: "add the word check-ssl")
        }
        var own = CheckTLS()
        own.serverName = checkName
        own.settings = isEncrypted ? nil : tls
        server.check?.tls = own
    }

    /// The words that are read back.
    static func words(_ server: Server) -> [String] {
        var words = server.tls.map { ["ssl"] + Self.words($0) } ?? []
        if let own = server.check?.tls {
            words.append("check-ssl")
            if let name = own.serverName { words += ["check-sni", name] }
            if let settings = own.settings { words += Self.words(settings) }
        }
        return words
    }

    private static func words(_ tls: ServerTLS) -> [String] {
        var words = ["verify", tls.isVerified ? "required" : "none"]
        if let authority = tls.authority { words += ["ca-file", authority] }
        if let revocations = tls.revocations { words += ["crl-file", revocations] }
        if let name = tls.serverName { words += ["sni", name] }
        if let name = tls.verifiedHost { words += ["verifyhost", name] }
        if let certificate = tls.certificate { words += ["crt", certificate] }
        return words
    }
}
