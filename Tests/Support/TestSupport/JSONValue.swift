import Foundation

/// Any JSON document, to compare what two versions write.
package enum JSONValue: Decodable, Equatable {
    case null
    case bool(Bool)
    case number(Double)
    case string(String)
    case array([JSONValue])
    case object([String: JSONValue])

    package init(_ text: String) throws { self = try JSONDecoder().decode(Self.self, from: Data(text.utf8)) }

    package init(from decoder: any Decoder) throws {
        let value = try decoder.singleValueContainer()
        if value.decodeNil() {
            self = .null
        } else if let object = try? value.decode([String: JSONValue].self) {
            self = .object(object)
        } else if let array = try? value.decode([JSONValue].self) {
            self = .array(array)
        } else if let string = try? value.decode(String.self) {
            self = .string(string)
        } else if let bool = try? value.decode(Bool.self) {
            self = .bool(bool)
        } else {
            self = .number(try value.decode(Double.self))
        }
    }

    /// The paths at which `newer` lacks a value of this document or has another one; added keys are allowed.
    package func losses(in newer: JSONValue?, path: String = "") -> [String] {
        switch (self, newer) {
        case (.object(let old), .object(let new)):
            old.flatMap { $0.value.losses(in: new[$0.key], path: "\(path).\($0.key)") }.sorted()
        case (.array(let old), .array(let new)) where old.count == new.count:
            zip(old, new).flatMap { $0.losses(in: $1, path: path + "[]") }
        default: self == newer ? [] : [path]
        }
    }

    /// Every key path with the type of its value, such as `.nodes[].name: string`.
    package func shape(path: String = "") -> Set<String> {
        switch self {
        case .null: ["\(path): null"]
        case .bool: ["\(path): bool"]
        case .number: ["\(path): number"]
        case .string: ["\(path): string"]
        case .array(let array): Set(["\(path): array"] + array.flatMap { $0.shape(path: path + "[]") })
        case .object(let object):
            Set(["\(path): object"] + object.flatMap { $0.value.shape(path: "\(path).\($0.key)") })
        }
    }
}
