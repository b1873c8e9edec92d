import ClusterModel
import Placement
import Primitives
import XML

/// `require-all=false` and `clone-min`: how many instances or members an order waits for.
extension CIBImport {
    /// The `requireAll` of an order of two resources.
    ///
    /// Reports what Pacemaker would count differently.
    ///
    /// - Parameters:
    ///   - order: The order, before it is normalized.
    ///   - element: Its constraint.
    ///   - isChoice: Whether its first resource is the only member of a set with `require-all=false`.
    /// - Returns: False if any instance of the first clone is enough, otherwise nil.
    mutating func requireAll(of order: OrderConstraint, _ element: XMLElement, isChoice: Bool) -> Bool? {
        let label: String = element.label
        let hasSets: Bool = element.child("resource_set") != nil
        let isStated: Bool = !hasSets && element.attributes["require-all"].map(Options.isTrue) == false
        guard let clone: ResourceClone = draft.configuration.clone(of: order.first) else {
            if isStated { findings.note(element.line, "require-all of \(label)", "\(order.first) is not a clone") }
            return nil
        }
        if let minimum: Int = clone.minimum {
            let what: String = "clone-min=\(minimum) of \(clone.name) in \(label)"
            if hasSets, minimum > 1, order.firstAction == .start {
                let remedy: String = "remove clone-min if one instance is enough"
                findings.missing(element.line, what, "Pacemaker ignores it in sets, but here it applies", remedy)
            } else if !hasSets, minimum > 1, order.firstAction != .start {
                findings.missing(element.line, what, "it applies only to orders that wait for a start")
            }
            if isStated { findings.note(element.line, "require-all of \(label)", "clone-min takes precedence") }
            return nil
        }
        guard isStated || isChoice else { return nil }
        if order.isAboutStarts, order.kind != .serialize { return false }
        findings.missing(element.line, label, "require-all=false is supported only for starts and promotions")
        return nil
    }

    /// The orders inside sets that are sequential although one member is enough.
    ///
    /// Haven's sets have none.
    static func chains(inChoices sets: [SchedulerSet]) -> [SchedulerOrder] {
        sets.filter { $0.isSequential && !$0.requiresAll }.flatMap { set in
            zip(set.resources, set.resources.dropFirst()).map {
                SchedulerOrder(first: [$0], set.action, then: $1, set.action)
            }
        }
    }
}
