/// The limits of a configuration, which bound all code that walks one.
///
/// Each model adds its own limits in an extension.
public enum ConfigurationLimits {
    /// Parameters of one agent, or environment variables of one process.
    public static let parameters: Int = 128
    /// Bytes of one free text, such as a parameter value, a command argument or a path.
    public static let textLength: Int = 4096
}
