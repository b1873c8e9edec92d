import Certificates
import ClusterModel

/// Reads a PEM certificate with its issuer, a NUL byte, and an OCSP response.
enum OCSPResponseTarget {
    static func run(_ bytes: [UInt8]) throws(BrokenPromise) {
        let text: ArraySlice<UInt8> = bytes.prefix { $0 != 0 }
        let response: [UInt8] = Array(bytes.dropFirst(text.count + 1))
        let all: [Certificate] = PEMReader(text: String(decoding: text, as: UTF8.self))?.certificates() ?? []
        guard let leaf: Certificate = all.first, (try? OCSPResponse(response, for: leaf, others: all)) != nil else {
            return
        }
        for damaged in [response + [0], Array(response.dropLast())] {
            let isRefused: Bool = (try? OCSPResponse(damaged, for: leaf, others: all)) == nil
            try BrokenPromise.unless(isRefused, "a response of the wrong length is accepted")
        }
    }
}

/// Reads a password hash, as it comes from a haproxy.cfg or a cluster file.
enum PasswordHashTarget {
    static func run(_ bytes: [UInt8]) throws(BrokenPromise) {
        let hash: String = String(decoding: bytes, as: UTF8.self)
        guard PasswordHash.fault(of: hash) == nil else { return }
        for damaged in [hash + ".", String(hash.dropLast())] {
            try BrokenPromise.unless(PasswordHash.fault(of: damaged) != nil, "a hash of the wrong length is accepted")
        }
    }
}
