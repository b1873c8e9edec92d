import LoadBalancerModel
import ProxyControl

/// The TLS context for the binds of a listener that have the same settings.
struct ListenerEncryption {
    let settings: ListenerTLS
    /// Nil while the certificates cannot be used.
    private(set) var context: TLSContext?
    /// Why the current files cannot be used.
    private(set) var fault: TLSFault?
    private let files: PlannedTLS?
    private let mode: ListenerMode

    /// Builds the context, or keeps that of `previous` if nothing has changed.
    ///
    /// A file that is caught in the middle of a renewal must not stop a working listener, so the previous context then
    /// stays. It stays only under the same settings: a listener that must now verify clients serves none without that.
    init(_ settings: ListenerTLS, of planned: PlannedListener, previous: ListenerEncryption?) {
        self.settings = settings
        files = planned.files(for: settings)
        mode = planned.listener.mode
        if let previous, previous.fault == nil, previous.settings == settings, previous.files == files,
            previous.mode == mode
        {
            context = previous.context
            return
        }
        do throws(TLSFault) {
            guard let files else { throw TLSFault("the agent sent no certificate") }
            context = try .listener(planned.listener.name, settings, files, isHTTP: mode == .http)
        } catch {
            fault = error
            if let previous, isAsStrict(as: previous) { context = previous.context }
        }
    }

    /// Whether the two differ only in their certificates.
    private func isAsStrict(as previous: ListenerEncryption) -> Bool {
        var former: ListenerTLS = previous.settings
        (former.certificates, former.lists, former.key) = (settings.certificates, settings.lists, settings.key)
        let listed: [String: PlannedCertificate] = Dictionary(
            (previous.files?.listed ?? []).map { ($0.file.path, $0) }
        ) { first, _ in first }
        return former == settings && previous.mode == mode
            && (files?.listed ?? []).allSatisfy { line in
                listed[line.file.path].map { $0.settings == line.settings } ?? true
            }
    }
}

extension LiveListener {
    /// Builds or takes over the contexts of its binds.
    func encrypt(after known: LiveListener?) {
        let listener: Listener = planned.listener
        encryption = listener.tlsInUse.map { settings in
            let binds: [ListeningPlace] = places.filter { listener.tls(at: $0) == settings }
            let previous: ListenerEncryption? =
                known?.encryption(with: settings) ?? binds.lazy.compactMap { known?.encryption(at: $0) }.first
                ?? (settings == listener.tls ? known?.encryption(with: known?.planned.listener.tls) : nil)
            return ListenerEncryption(settings, of: planned, previous: previous)
        }
    }

    /// The encryption of one of its binds; nil for clear text.
    func encryption(at place: ListeningPlace) -> ListenerEncryption? {
        planned.listener.bindSettings == nil ? encryption.first : encryption(with: planned.listener.tls(at: place))
    }

    private func encryption(with settings: ListenerTLS?) -> ListenerEncryption? {
        encryption.first { $0.settings == settings }
    }
}
