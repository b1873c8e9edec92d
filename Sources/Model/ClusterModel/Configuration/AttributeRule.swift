/// What attributes of nodes and of the cluster may be, whoever sets them.
public enum AttributeRule {
    /// How many attributes one owner may have of each kind.
    public static let mostPerOwner = 128
    /// The longest name, in bytes: that of a resource, and what agents put before and after it.
    public static let longestName = 128
    /// The longest value, in bytes.
    public static let longestValue = 2048

    /// Why a text is no attribute's name; nil when it is one.
    public static func violation(name: String) -> String? {
        let isPlain = name.unicodeScalars.allSatisfy { scalar in
            scalar.value > 0x20 && scalar.value < 0x7F && !["(", ")", "'", "\"", "="].contains(scalar)
        }
        if isPlain, !name.isEmpty, name.utf8.count <= longestName { return nil }
        return
            "\"\(name.prefix(longestName))\" is not a valid attribute name: use 1 to \(longestName) visible "
            + "ASCII characters, without quotes, parentheses or ="
    }

    /// Why an attribute cannot have a value; nil when it can.
    public static func violation(_ name: String, value: String) -> String? {
        if value.utf8.count > longestValue { return "the value of \(name) is longer than \(longestValue) bytes" }
        if value.unicodeScalars.contains(where: { $0.value < 0x20 || $0.value == 0x7F }) {
            return "the value of \(name) contains a line break or another control character"
        }
        return nil
    }

    /// Why an operator cannot set an attribute of that name; nil when that is possible.
    public static func reservation(of name: String) -> String? {
        switch name {
        case "standby", "maintenance": "\(name) is not a node attribute in Haven; use haven node \(name)"
        case _ where name.hasPrefix("#") && !name.hasPrefix(NodeHealthPolicy.prefix):
            "\(name) is built in and cannot be set"
        default: nil
        }
    }
}
