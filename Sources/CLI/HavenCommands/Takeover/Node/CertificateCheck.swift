import CTLS
import Glibc

/// Loads a certificate as HAProxy's next start would.
///
/// The file may have changed since the last one.
enum CertificateCheck {
    /// Files beside a certificate that are none themselves.
    private static let companions: [String] = [".key", ".issuer", ".ocsp", ".sctl"]

    /// What is wrong with a `crt` file, or with the files of a `crt` directory.
    static func faults(of path: String, on host: HostAccess) -> [String] {
        let names: [String]? = host.entries(path)?.filter {
            !$0.hasPrefix(".") && !companions.contains(where: $0.hasSuffix)
        }
        let files: [String] = names?.sorted().map { "\(path)/\($0)" } ?? [path]
        return files.filter(host.isFile).compactMap { file in
            fault(of: file).map { "\(file) \($0); replace it on this node" }
        }
    }

    private static func fault(of path: String) -> String? {
        guard let context: OpaquePointer = SSL_CTX_new(TLS_server_method()) else { return "cannot be loaded" }
        defer {
            SSL_CTX_free(context)
            ERR_clear_error()
        }
        // Otherwise OpenSSL asks for a passphrase on the terminal.
        SSL_CTX_set_default_passwd_cb(context) { _, _, _, _ in -1 }
        guard SSL_CTX_use_certificate_chain_file(context, path) == 1 else { return "has no usable certificate" }
        let hasKey: Bool = [path, path + ".key", String(path.dropLast(4)) + ".key"].contains { (key: String) in
            SSL_CTX_use_PrivateKey_file(context, key, SSL_FILETYPE_PEM) == 1 && SSL_CTX_check_private_key(context) == 1
        }
        return hasKey ? nil : "has no matching private key"
    }
}
