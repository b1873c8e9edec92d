internal import Primitives

/// The addresses of one link that wait for an announcement.
struct AnnouncementQueue {
    private struct Item {
        let address: IPAddress
        var packets: Int
        var isPeriodic: Bool
    }

    /// The time between two packets, which leaves half of the link's budget to probes and replies.
    static let spacing: Duration = .milliseconds(200)

    /// At most one for each address.
    private var items: [Item] = []

    /// The address whose turn it is; periodic announcements go last.
    var next: IPAddress? { (items.first { !$0.isPeriodic } ?? items.first)?.address }

    /// Adds packets for an address, of which at most `limit` wait.
    mutating func add(_ address: IPAddress, packets: Int, limit: Int, isPeriodic: Bool) {
        if let index: Int = items.firstIndex(where: { $0.address == address }) {
            items[index].packets = min(items[index].packets + packets, limit)
            items[index].isPeriodic = items[index].isPeriodic && isPeriodic
        } else if packets > 0 {
            items.append(Item(address: address, packets: packets, isPeriodic: isPeriodic))
        }
    }

    /// Counts a packet of `next`, which then waits for the other addresses.
    mutating func advance() {
        let address: IPAddress? = next
        guard let index: Int = items.firstIndex(where: { $0.address == address }) else { return }
        let item: Item = items.remove(at: index)
        // Otherwise merged periodic announcements would keep the rank of a burst for ever.
        add(item.address, packets: item.packets - 1, limit: item.packets, isPeriodic: true)
    }
}
