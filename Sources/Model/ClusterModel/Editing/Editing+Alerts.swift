import Primitives

extension ClusterConfiguration {
    /// Adds an alert, or replaces the one of the same name.
    mutating func storeAlert(_ alert: Alert) throws(EditError) {
        let complete: Alert = try unmasking(alert)
        alerts.orEmpty.store(complete, by: \.name)
    }

    /// Deletes alerts, and recipients of any alert.
    mutating func deleteAlerts(_ names: [String], recipients: [String]) throws(EditError) {
        var kept: [Alert] = alerts ?? []
        for name in names { _ = try position(of: name, in: kept) }
        let known: [String] = kept.flatMap(\.recipients).map(\.name)
        for name in recipients where !known.contains(name) { throw .unknown(.recipient, name, known: known) }
        kept.removeAll { names.contains($0.name) }
        for index in kept.indices { kept[index].recipients.removeAll { recipients.contains($0.name) } }
        alerts.orEmpty = kept
    }

    /// The alert with each masked secret replaced by the stored one.
    func unmasking(_ alert: Alert) throws(EditError) -> Alert {
        let stored: [String: [String: Secret]] = alerts?.first { $0.name == alert.name }?.secretsByOwner ?? [:]
        return try alert.mappingSecrets { owner, name, secret throws(EditError) in
            guard secret == .masked else { return secret }
            guard let known: Secret = stored[owner]?[name] else { throw .maskedAlertSecret(owner: owner, name: name) }
            return known
        }
    }
}
