/// The share of the timeline that an event counts against, so that one kind of event cannot displace the others.
public enum EventCategory: String, Hashable, Sendable, CaseIterable {
    /// Membership, quorum, leaders and fences, and the categories of newer versions.
    case cluster
    /// Configuration changes and operators' actions.
    case change
    case resource
    case server
}

/// How many events a timeline keeps.
public struct TimelineLimits: Sendable {
    /// The bounds of one category.
    public struct Quota: Sendable {
        /// The most events of the category.
        public let events: Int
        /// The most events about one subject, such as one server.
        public let perSubject: Int
    }

    /// The most characters of a message or a reason.
    public static let longestText: Int = 1000
    /// The most problems, or failed resources, that are tracked at once.
    static let tracked: Int = 1024

    /// The limits of every node.
    ///
    /// Nodes with different limits would keep exchanging the events that one of them drops.
    public static let standard: TimelineLimits = TimelineLimits { category in
        switch category {
        case .cluster: Quota(events: 2000, perSubject: 200)
        case .change: Quota(events: 1000, perSubject: 1000)
        case .resource: Quota(events: 4000, perSubject: 400)
        case .server: Quota(events: 2000, perSubject: 50)
        }
    }

    let quota: @Sendable (EventCategory) -> Quota

    /// Creates limits from a quota for each category.
    public init(quota: @escaping @Sendable (EventCategory) -> Quota) { self.quota = quota }
}

/// What a series of events is about, such as one server or the membership of one node.
///
/// An event's ID has the form `CATEGORY/SUBJECT#OCCURRENCE`, so every node counts it against the same quotas.
public struct EventSubject: Hashable, Sendable {
    private let prefix: String

    /// Creates a subject; `name` must not contain `#`.
    public init(_ category: EventCategory, _ name: String) { prefix = "\(category.rawValue)/\(name)" }

    init(id: String) { prefix = String(id.prefix { $0 != "#" }) }

    var category: EventCategory { EventCategory(rawValue: String(prefix.prefix { $0 != "/" })) ?? .cluster }

    /// The ID of one event about this subject.
    public func id(_ occurrence: String) -> String { "\(prefix)#\(occurrence)" }
}

extension TimelineEvent {
    /// The number that ends the ID of a state change; it counts the changes of its subject.
    var step: Int { Int(String(id.reversed().prefix { $0.isNumber }.reversed())) ?? 0 }
}
