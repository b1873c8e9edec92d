import Foundation
import TestSupport
import Testing

/// A page of docs/guide whose commands a test types into a lab.
struct GuidePage {
    let name: String
    /// The page's names, paths and addresses, each with the lab's.
    let replacements: [(String, String)]

    /// The block of commands that contains a text.
    func commands(with text: String) throws -> String {
        let page = try String(contentsOfFile: "\(Checkout.root)/docs/guide/\(name).md", encoding: .utf8)
        let blocks = page.components(separatedBy: "```").filter { $0.hasPrefix("sh\n") && $0.contains(text) }
        return replacements.reduce(String(try #require(blocks.first).dropFirst(3))) { $0.replacing($1.0, with: $1.1) }
    }
}
