/// The disk states of a DRBD resource's volumes, on this node and on its peers.
struct DRBDDisks: Equatable {
    private var own: [Substring] = []
    private var peers: [Substring] = []

    /// Reads the output of `drbdadm dstate`, which has a line such as `UpToDate/DUnknown` for each volume.
    init(_ text: String) {
        for line in text.split(whereSeparator: \.isWhitespace) {
            let states: [Substring] = line.split(separator: "/")
            own += states.prefix(1)
            peers += states.count > 1 ? states.dropFirst() : ["DUnknown"]
        }
    }

    var areInSync: Bool { isUpToDate && peers.allSatisfy { $0 == "UpToDate" } }

    /// Whether this replica is in sync with all that are left, of which there is at least one.
    var areInSyncOrDiskless: Bool {
        isUpToDate && peers.contains("UpToDate") && peers.allSatisfy { $0 == "UpToDate" || $0 == "Diskless" }
    }

    /// Whether the resource has more than two members, which needs DRBD 9.
    var hasSeveralPeers: Bool { peers.count > own.count }

    /// Why this node must not write without its peer; nil if it may once the peer is barred.
    ///
    /// A disk is only `Consistent` after a restart, when the peer may have newer data. A bar would prove that, but
    /// only a live peer proves that this node's log has every bar.
    func objection(peerIsOnline: Bool) -> String? {
        guard !own.isEmpty, own.allSatisfy({ $0 == "UpToDate" || $0 == "Consistent" }) else {
            return "this node's disk is not up to date (\(own.joined(separator: ", ")))"
        }
        return isUpToDate || peerIsOnline ? nil : "the peer is offline, and may have newer data"
    }

    var isUpToDate: Bool { !own.isEmpty && own.allSatisfy { $0 == "UpToDate" } }
}
