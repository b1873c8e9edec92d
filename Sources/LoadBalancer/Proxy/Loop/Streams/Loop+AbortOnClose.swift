import ProxyControl

/// `abortonclose`: a client's FIN ends its request.
extension Loop {
    /// Makes sure that a FIN causes an event, also one that has arrived already.
    @inline(never)
    mutating func watchForClose(_ client: SlotPointer) {
        poller.registerInput(client)
        if client.has(.hup) { runQueue.append(client) }
    }

    /// Ends the stream of a client that has sent a FIN, if its pool asks for that; false if the stream continues.
    @inline(never)
    mutating func abortsAfterClose(_ stream: StreamPointer) -> Bool {
        guard routes.pool(of: stream).pointee.abortsOnClose, !stream.has(.served) else { return false }
        // The FIN of a TCP client often overtakes the connection to the server, and its data must still arrive.
        guard stream.has(.inLine) || stream.has([.http, .requestDone]) else { return false }
        if stream.has(.inLine) { WaitQueues.noteWait(stream, now: now) }
        fail(stream, .clientClosed)
        return true
    }
}
