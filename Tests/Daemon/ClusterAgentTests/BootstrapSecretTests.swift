import Testing

@testable import ClusterSetup

@Suite
struct BootstrapSecretTests {
    private static let secret = "3f9a1c07be5d42e8860fd1a7c93b54e2"

    @Test(arguments: ["\(secret)\n", "\u{FEFF}\(secret)\r\n", "  \(secret)\n\n"])
    func `The way a file was saved does not change its secret`(text: String) throws {
        #expect(try BootstrapSecret(Array(text.utf8), source: "f").bytes == Array(Self.secret.utf8))
    }

    @Test(arguments: ["", "\n", "hunter2", "3f9a1c07be5d42e8", String(repeating: "changeme", count: 8)])
    func `A weak secret is refused without being shown`(text: String) {
        let error = #expect(throws: SetupError.self) { try BootstrapSecret(Array(text.utf8), source: "/etc/s") }
        let message = error?.description ?? ""
        #expect(message.contains("/etc/s is too weak") && (text.count < 2 || !message.contains(text)))
    }
}
