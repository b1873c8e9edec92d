import Primitives
import XML

/// Reading elements of a CIB so that whatever is left out is reported.
extension ImportFindings {
    /// Tells of every attribute and every element inside that nobody reads.
    mutating func rest(of element: XMLElement, attributes: Set<String>, children: Set<String> = []) {
        let label = element.label
        for name in element.attributes.keys.sorted() where !attributes.contains(name) {
            switch name {
            case "id", "description", "__crm_diff_marker__": break
            case "id-ref": missing(element.line, label, Self.reference, Self.referenceRemedy)
            default: missing(element.line, label, "its attribute \(name) is not supported")
            }
        }
        for child in element.children where !children.contains(child.name) {
            missing(child.line, "\(child.label) in \(label)", "it is not supported")
        }
    }

    static let reference = "it refers to another element by id-ref"
    static let referenceRemedy = "replace the reference with its content, and import again"

    /// The values of an element's sets, and those that count one by one, for telling what becomes of each.
    ///
    /// - Parameters:
    ///   - sets: The elements with `nvpair`s.
    ///   - owner: What they belong to.
    ///   - areNamedFreely: Whether names are anybody's, as those of parameters are.
    /// - Returns: Both; sets that hold under a rule are told and left out.
    mutating func settings(
        _ sets: [XMLElement],
        of owner: String,
        areNamedFreely: Bool = false
    ) -> (options: Options, pairs: [Pair]) {
        var usable: [XMLElement] = []
        for set in sets {
            let label = "\(set.name) of \(owner)"
            if set.child("rule") != nil {
                let remedy = "set the values unconditionally"
                missing(set.line, label, "values that depend on a rule are not supported", remedy)
            } else if set.attributes["id-ref"] != nil {
                missing(set.line, label, Self.reference, Self.referenceRemedy)
            } else {
                rest(of: set, attributes: ["score"], children: ["nvpair"])
                usable.append(set)
            }
        }
        let options = Options(usable, areNodes: areNamedFreely)
        var pairs: [Pair] = []
        var seen: Set<String> = []
        for element in usable.flatMap({ $0.children("nvpair") }) {
            guard let written = element.attributes["name"] else {
                missing(
                    element.line,
                    "\(element.label) of \(owner)",
                    Self.reference,
                    Self.referenceRemedy
                )
                continue
            }
            let name = areNamedFreely ? written : Options.normal(written)
            guard let value = element.attributes["value"] else {
                note(element.line, "\(name) of \(owner)", "it has no value")
                continue
            }
            guard options.values[name] == value, seen.insert(name).inserted else {
                note(element.line, "\(name) of \(owner)", "it is set twice, and the other value applies")
                continue
            }
            pairs.append(Pair(name: name, value: value, line: element.line))
        }
        return (options, pairs)
    }
}

extension XMLElement {
    /// `rsc_order "order-db-web"`.
    var label: String { attributes["id"].map { "\(name) \"\($0)\"" } ?? "<\(name)>" }
}

/// One `nvpair` that counts.
struct Pair {
    var name: String
    var value: String
    var line: Int

    /// `name=value`, where that can be shown.
    var shown: String { Secret.isNamed(name) ? name : "\(name)=\(value)" }
}
