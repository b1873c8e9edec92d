internal import CLinux
public import Primitives

/// What the system's resolver knows of a name: by `/etc/hosts`, DNS, or whatever else `nsswitch.conf` says.
public enum HostLookup {
    /// What it says.
    public enum Answer: Hashable, Sendable {
        /// The addresses, in its order; at least one.
        case addresses([IPAddress])
        /// Why there are none, in its words.
        case fault(String)
    }

    /// Asks, and may take as long as the resolver does: many seconds where nobody answers.
    public static func ask(_ name: String) -> Answer {
        var hints = addrinfo()
        hints.ai_socktype = Int32(SOCK_STREAM.rawValue)
        var list: UnsafeMutablePointer<addrinfo>?
        let code = getaddrinfo(name, nil, &hints, &list)
        guard code == 0 else { return .fault(gai_strerror(code).map { String(cString: $0) } ?? "error \(code)") }
        defer { freeaddrinfo(list) }
        var addresses: [IPAddress] = []
        var next = list
        while let entry = next?.pointee {
            next = entry.ai_next
            let raw = UnsafeRawBufferPointer(start: entry.ai_addr, count: Int(entry.ai_addrlen))
            let range = entry.ai_family == AF_INET ? 4..<8 : 8..<24
            guard range.upperBound <= raw.count, let address = IPAddress(bytes: Array(raw[range])) else { continue }
            addresses.append(address)
        }
        return addresses.isEmpty ? .fault("no address found") : .addresses(addresses)
    }
}
