/// The bounds on rules and on the files and user lists that they read.
public enum RuleLimits {
    /// Lines in one list, such as `acl` or `use_backend`.
    public static let linesPerList: Int = 4096
    /// Bytes in a rule, or in a line of a pattern file or map.
    public static let bytesPerLine: Int = 8192
    /// Bad lines after which the rest of a listener's rules is not examined.
    public static let reportedProblems: Int = 256
    /// ACLs in one condition.
    public static let termsPerCondition: Int = 64
    /// Criteria in all conditions of a listener.
    ///
    /// A named ACL counts with all of its lines at each use.
    public static let criteriaPerListener: Int = 65_536
    /// Converters after one fetch.
    public static let convertersPerExpression: Int = 8
    /// Patterns and map entries of a listener, in its rules and its files.
    public static let patternsPerListener: Int = 200_000
    /// Regular expressions of a listener, in its rules and its files.
    public static let regexesPerListener: Int = 1024
    /// Bytes in the path of a file.
    public static let bytesPerPath: Int = 1024
    /// Bytes in one file, which must fit into a log entry together with its JSON escapes.
    public static let bytesPerFile: Int = 800 << 10
    /// Bytes in all files of a cluster: a whole configuration must fit into a message to the leader.
    public static let bytesInAllFiles: Int = 2 << 20
    /// Files in a cluster.
    public static let files: Int = 256
    /// Bytes in the body of an error page or of a `return` rule.
    public static let bytesPerBody: Int = 65_536
    /// Bytes in the status line and headers of an error page.
    public static let bytesPerPageHead: Int = 8192
    /// Headers of an error page or of a `return` rule.
    public static let headersPerReply: Int = 64
    /// Entries that a connection or request tracks at once: `track-sc0` to `track-sc2`.
    public static let trackers: Int = 3
    /// `stick` rules of a pool, each of which may cost a request a lookup under the table's lock.
    public static let stickRules: Int = 32
    /// `size` of a stick table with counters.
    public static let counterTableSize: ClosedRange<Int> = 1...(1 << 30)
    /// Bytes in the entries of such a table.
    ///
    /// It counts as full at that point, whatever its `size`.
    public static let bytesPerCounterTable: Int = 128 << 20
    /// `len` of its keys.
    public static let counterKeyBytes: ClosedRange<Int> = 1...2048
    /// Bytes in the name of a variable.
    public static let bytesPerVariableName: Int = 128
    /// Bytes in the variables of one request, and in those of one connection.
    public static let bytesInVariables: Int = 256 << 10
    /// User lists in a cluster.
    public static let userLists: Int = 256
    /// Users in one list.
    public static let usersPerList: Int = 1024
}
