import CLinux
import LoadBalancerModel
import ProxyProtocol

/// The PROXY protocol: hearing who a client of another proxy is, and telling servers.
extension Loop {
    // MARK: Clients

    /// A client's connection begins with a header that says who it is.
    mutating func awaitAnnouncement(_ client: SlotPointer) {
        client.pointee.phase = .announcement
        wheel.set(client, now + listener(client.pointee.listener).pointee.request)
        readAnnouncement(client)
    }

    /// Looks for the header, and takes exactly that off the socket: a handshake that follows reads there by itself.
    mutating func readAnnouncement(_ client: SlotPointer) {
        let count = haven_recv(client.pointee.fd, scratch, ProxyHeader.longest, Int32(MSG_PEEK))
        // It never waits, so that no signal interrupts it.
        if count == -Int(EAGAIN) { return register(client) }
        guard count > 0 else { return refuseAnnouncement(client) }
        var header = ProxyHeader()
        switch header.read(UnsafeBufferPointer(start: scratch, count: count).span) {
        case .incomplete where !client.pointee.flags.contains(.hup): register(client)
        case .incomplete, .refused: refuseAnnouncement(client)
        case .complete(let end):
            guard haven_recv(client.pointee.fd, scratch, end, 0) == end else { return refuseAnnouncement(client) }
            client.pointee.announcement = header
            if header.family != .own {
                var address = header.source.socketAddress(isV6: header.family == .v6)
                identify(client, &address)
            }
            greet(client)
        }
    }

    /// Whoever does not say who the client is gets no answer: it may be anybody.
    mutating func refuseAnnouncement(_ client: SlotPointer) {
        counters.add(.unannounced, listener: client.pointee.listener)
        discard(client, reset: true)
    }

    // MARK: Servers

    /// Sends a server the header alone, in front of a handshake or a stream; false when it does not take it.
    mutating func announce(_ client: SlotPointer, _ slot: SlotPointer, _ version: ProxyHeaderVersion) -> Bool {
        let header = ends(of: client).encoded(version)
        // It travels with what follows at once: a handshake, or what a client has said already.
        var byte: UInt8 = 0
        let hasMore =
            server(slot.pointee.server).pointee.isEncrypted
            || (client.pointee.tls == nil && haven_recv(client.pointee.fd, &byte, 1, Int32(MSG_PEEK)) > 0)
        let flags = hasMore ? Int32(MSG_MORE) : 0
        // On a fresh connection there is always room for all of it.
        return withUnsafeBytes(of: header.bytes) { raw in
            haven_send(slot.pointee.fd, raw.baseAddress, header.count, flags) == header.count
        }
    }

    /// The held request with the header in front, in `scratch`: both leave in one piece, or not at all.
    mutating func announced(
        _ client: SlotPointer,
        _ version: ProxyHeaderVersion
    ) -> (base: UnsafeMutablePointer<UInt8>, count: Int) {
        let header = ends(of: client).encoded(version)
        for index in 0..<header.count { scratch[index] = header.bytes[index] }
        let count = client.pointee.request.count
        precondition(header.count + count <= ProxyLimits.scratchBytes)
        if let base = client.pointee.request.base { (scratch + header.count).update(from: base, count: count) }
        return (scratch, header.count + count)
    }

    /// Both ends of a client's connection: as another proxy has named them, else as this machine sees them.
    private mutating func ends(of client: SlotPointer) -> ProxyHeader {
        var header = client.pointee.announcement
        guard header.family == .own else { return header }
        guard let own = ClientAddress(ownEndOf: client.pointee.fd), own.isKnown else { return header }
        header.family = client.pointee.clientAddress.isV6 ? .v6 : .v4
        header.source = ProxyEnd(client.pointee.clientAddress)
        header.destination = ProxyEnd(own)
        return header
    }
}

extension ProxyEnd {
    /// The end of a connection of this machine.
    init(_ end: ClientAddress) {
        self.init(port: end.port)
        withUnsafeBytes(of: end.bytes) { raw in
            for index in 0..<16 { address[index] = raw[index] }
        }
    }

    /// The address as the kernel would tell it.
    func socketAddress(isV6: Bool) -> sockaddr_storage {
        var storage = sockaddr_storage()
        storage.ss_family = sa_family_t(isV6 ? AF_INET6 : AF_INET)
        let (count, start) = isV6 ? (16, 8) : (4, 4)
        withUnsafeMutableBytes(of: &storage) { raw in
            raw.storeBytes(of: port.bigEndian, toByteOffset: 2, as: UInt16.self)
            for index in 0..<count { raw[start + index] = address[index] }
        }
        return storage
    }
}
