import Foundation

/// Certificates and keys that `openssl` makes once for all tests.
public enum SampleCertificates {
    /// Joins files such as `first.crt` and `first.key`.
    public static func pem(_ names: String) -> String {
        names.split(separator: " ").map { files[String($0)] ?? "" }.joined()
    }

    private static let script: String = """
        new() {
            name=$1 issuer=$2; shift 2
            openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=${name%2} -days 9 \
                ${issuer:+-CA $issuer.crt -CAkey $issuer.key} -keyout $name.key -out $name.crt "$@"
        }
        new root ''; new issuer root; new issuer2 root
        new first issuer -addext subjectAltName=DNS:a.test,IP:192.0.2.1
        new second issuer -addext subjectAltName=DNS:a.test
        new public issuer -addext 'authorityInfoAccess=caIssuers;URI:http://ca.test/'
        new reissued issuer -key first.key
        new lasting issuer -days 90
        openssl pkey -in first.key -aes128 -passout pass:test -out locked.key
        openssl ec -in first.key -aes128 -passout pass:test -out legacy.key
        head -n 3 issuer.crt > cut.crt
        """

    private static let files: [String: String] = (try? generate()) ?? [:]

    private static func generate() throws -> [String: String] {
        let folder = try TemporaryDirectory()
        pclose(popen("exec 2>/dev/null; cd '\(folder.path)' || exit\n\(script)", "w"))
        return try FileManager.default.contentsOfDirectory(atPath: folder.path).reduce(into: [:]) { files, name in
            files[name] = folder.read(name)
        }
    }
}
