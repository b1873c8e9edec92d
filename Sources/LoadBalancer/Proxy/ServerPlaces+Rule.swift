extension ServerPlaces {
    /// The limits of one server.
    struct Rule: Equatable {
        var server: Int32
        /// 0 for none.
        var limit = 0
        /// The limit while there is little load; 0 where it is always the same.
        var least = 0
        /// The load of the listener from which on `limit` counts.
        var full = 1
        /// Of its own queue; 0 for the proxy's bound.
        var longest = 0
        /// Whether it takes new clients.
        var takesAnybody = true
    }

    /// What became of a client who wanted to wait.
    enum Entry {
        /// There was a place after all; the client's slot says at which server.
        case placed
        /// It waits, and will be handed a place.
        case waits
        /// Too many wait already.
        case full
    }
}
