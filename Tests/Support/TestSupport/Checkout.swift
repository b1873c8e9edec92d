/// The repository that the tests were built from.
public enum Checkout {
    /// Its root directory.
    public static let root: String = "/" + #filePath.split(separator: "/").dropLast(4).joined(separator: "/")

    /// Third-party test data, which stays outside the repository; tests skip what is missing there.
    public static let shared: String = root + "/../shared"
}
