/// What told the chosen node from the next best.
public enum ChoiceReason: String, Hashable, Codable, Sendable {
    /// No other node could take it.
    case onlyUsableNode
    /// It had the highest score.
    case highestScore
    /// Among equal scores, it had the fewest resources.
    case fewestResources
    /// Among equal scores, it had the most room left.
    case mostRoom
    /// Among equals, the resource is there already.
    case alreadyThere
    /// Among equals, it has the lowest number.
    case lowestNumber
    /// Every node is banned, but the resource runs here in spite of its failures and stopping it would help nobody.
    case staysDespiteFailures
    /// It is left to the operator where it is.
    case unmanaged
    /// It failed there, and is left as it is until an operator has cleaned up (on-fail=block).
    case leftAfterFailure
    /// It is the copy of a clone that is for this node.
    case hasCopy
    /// Of the copies of a clone, the one there is wanted most to be promoted.
    case promoted
}

extension ChoiceReason: Comparable {
    /// Orders from the strongest distinction to the weakest.
    public static func < (left: ChoiceReason, right: ChoiceReason) -> Bool { left.strength < right.strength }

    private var strength: Int {
        switch self {
        case .onlyUsableNode: 0
        case .highestScore: 1
        case .mostRoom: 2
        case .fewestResources: 3
        case .alreadyThere: 4
        case .lowestNumber: 5
        case .staysDespiteFailures, .unmanaged, .leftAfterFailure, .hasCopy, .promoted: 6
        }
    }
}
