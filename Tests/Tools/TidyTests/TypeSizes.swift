/// The lines of each top-level type with all of its extensions, by `Target.Type`.
///
/// Nested types count for the type around them. An extension counts for the type of that name in its own target, or else
/// in the only other target that declares one.
func typeSizes(_ files: [SourceFile]) -> [String: Int] {
    let blocks = files.flatMap(topLevelBlocks)
    let declarations = Dictionary(grouping: blocks.filter { !$0.isExtension }, by: \.name)
    var sizes: [String: Int] = [:]
    for block in blocks {
        let targets = Set(declarations[block.name, default: []].map(\.target))
        let owner = targets.count == 1 ? targets.first : nil
        sizes["\(owner ?? block.target).\(block.name)", default: 0] += block.length
    }
    return sizes
}

private struct TypeBlock {
    let target: String
    let name: String
    let isExtension: Bool
    var length = 0
}

private let typeKeywords: Set<Substring> = ["struct", "class", "enum", "actor", "protocol", "extension"]

private func topLevelBlocks(_ file: SourceFile) -> [TypeBlock] {
    var blocks: [TypeBlock] = []
    var open: TypeBlock?
    var depth = 0
    for line in file.code {
        if open == nil, depth == 0 {
            let words = line.split { !$0.isLetter && !$0.isNumber && $0 != "_" }
            if !words.contains("import"),
                let (keyword, name) = zip(words, words.dropFirst()).first(where: { typeKeywords.contains($0.0) })
            {
                open = TypeBlock(target: file.target, name: String(name), isExtension: keyword == "extension")
            }
        }
        open?.length += 1
        let closing = line.utf8.count { $0 == UInt8(ascii: "}") }
        depth += line.utf8.count { $0 == UInt8(ascii: "{") } - closing
        if let block = open, depth == 0, closing > 0 {
            blocks.append(block)
            open = nil
        }
    }
    return blocks
}
