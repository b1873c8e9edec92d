/// Text for an XML document.
public enum XMLText {
    /// Escapes the content of an element, or the value of an attribute in double quotes.
    public static func escaped(_ text: String) -> String {
        // By scalars, because a combining mark would make another character of the markup before it.
        text.unicodeScalars.reduce(into: "") { result, scalar in
            switch scalar {
            case "&": result += "&amp;"
            case "<": result += "&lt;"
            case ">": result += "&gt;"
            case "\"": result += "&quot;"
            default: result.unicodeScalars.append(scalar)
            }
        }
    }
}
