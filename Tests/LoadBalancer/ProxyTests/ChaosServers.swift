import CLinux
import Primitives
import Synchronization
import TestSupport

/// Servers that break every rule that they can, reproducibly.
enum BadServer {
    /// How long one says nothing; longer than the proxy waits for it.
    private static let silence = Duration.milliseconds(400)

    static func start(seed: UInt64) throws -> ScriptedServer {
        let random = Mutex(SeededGenerator(seed: seed))
        return try ScriptedServer { peer in
            let choice = random.withLock { Int.random(in: 0..<10, using: &$0) }
            misbehave(peer, choice)
        }
    }

    private static func misbehave(_ peer: ScriptedPeer, _ choice: Int) {
        let head = "HTTP/1.1 200 OK\r\n"
        // Answers before it has heard anything.
        if choice == 0 { return peer.send("\(head)Content-Length: 2\r\n\r\nok") }
        // Never reads.
        if choice == 1 { return wait() }
        _ = peer.hear()
        switch choice {
        // Dies in the middle of a body, politely or not.
        case 2: peer.send("\(head)Content-Length: 100000\r\n\r\n" + String(repeating: "x", count: 5000))
        case 3:
            peer.send("\(head)Transfer-Encoding: chunked\r\n\r\nFFFF\r\nx")
            haven_reset_on_close(peer.number)
        // Says more than it said it would.
        case 4:
            peer.send("\(head)Content-Length: 2\r\n\r\nok" + String(repeating: "HTTP/1.1 200 OK\r\n\r\n", count: 3000))
        // Heads without end.
        case 5: peer.send(head + String(repeating: "X: yyyyyyyyyyyyyyyy\r\n", count: 5000))
        case 6: peer.send(String(repeating: "HTTP/1.1 103 Early Hints\r\nLink: x\r\n\r\n", count: 3000))
        case 7: peer.send("\(head)Transfer-Encoding: chunked\r\n\r\nzz\r\n")
        // Stops in the middle of a head.
        case 8:
            peer.send("HTTP/1.1 20")
            wait()
        default: break
        }
    }

    private static func wait() { letTimePass(silence) }
}
