public import LoadBalancerModel
import Primitives
import RuleLanguage

/// A part of the configuration that is found by its name.
protocol NamedElement {
    var name: String { get }
}

extension Node: NamedElement {}
extension Resource: NamedElement {}
extension ResourceGroup: NamedElement {}
extension FenceDevice: NamedElement {}
extension Listener: NamedElement {}
extension Alert: NamedElement {}

extension Array {
    /// Replaces the first element with the same key, or appends.
    mutating func store(_ element: Element, by key: (Element) -> some Equatable) {
        if let index: Int = firstIndex(where: { key($0) == key(element) }) {
            self[index] = element
        } else {
            append(element)
        }
    }
}

extension ClusterConfiguration {
    func position<Element: NamedElement>(of name: String, in list: [Element]) throws(EditError) -> Int {
        if let at = list.firstIndex(where: { $0.name == name }) { return at }
        throw .unknown(ConfigurationSection.holding(Element.self).noun, name, known: list.map(\.name))
    }

    mutating func create<Element: NamedElement>(
        _ element: Element,
        in list: WritableKeyPath<ClusterConfiguration, [Element]>
    ) throws(EditError) {
        if self[keyPath: list].contains(where: { $0.name == element.name }) {
            throw .exists(ConfigurationSection.holding(Element.self).noun, element.name)
        }
        self[keyPath: list].append(element)
    }

    mutating func replace<Element: NamedElement>(
        _ element: Element,
        in list: WritableKeyPath<ClusterConfiguration, [Element]>
    ) throws(EditError) {
        let at = try position(of: element.name, in: self[keyPath: list])
        self[keyPath: list][at] = element
    }

    /// The device with each masked secret replaced by the one that is stored.
    ///
    /// - Throws: when none is stored.
    public func unmasking(_ device: FenceDevice) throws(EditError) -> FenceDevice {
        var result = device
        let stored = fenceDevices.first { $0.name == device.name }?.secretsApart.secrets ?? [:]
        for (parameter, secret) in device.secrets.sorted(by: { $0.key < $1.key }) where secret == .masked {
            guard let known = stored[parameter] else {
                throw .maskedSecret(device: device.name, parameter: parameter)
            }
            result.secrets[parameter] = known
        }
        return result
    }

    /// The configuration of a file in the place of this one.
    public func merging(_ file: ClusterConfiguration) throws(EditError) -> ClusterConfiguration {
        if file.name != name { throw .otherCluster(file: file.name, cluster: name) }
        try checkCopies(of: file)
        var result = file
        result.nodes = try merging(nodes: file.nodes)
        result.sync = file.sync ?? sync
        for index in result.fenceDevices.indices {
            result.fenceDevices[index] = try unmasking(result.fenceDevices[index])
            // A file can say that a device is not used, and not why.
            let stored = fenceDevices.first { $0.name == result.fenceDevices[index].name }?.disabled
            if result.fenceDevices[index].disabled != nil, let stored { result.fenceDevices[index].disabled = stored }
        }
        result.listeners = result.listeners.map { keepingDrains(keepingKey($0)) }
        result.userLists = try file.userLists?.map { list throws(EditError) in try unmasking(list) }
        result.alerts = try file.alerts?.map { alert throws(EditError) in try unmasking(alert) }
        result.resolveMembers()
        return result
    }

    /// The listener with the key of its computed cookies that is stored, where it needs one and brings none itself.
    func keepingKey(_ listener: Listener) -> Listener {
        var result = listener
        let isNeeded = listener.cookie?.dynamic == true
        let key = listener.cookie?.dynamicKey
        if !isNeeded || key == nil || key == .masked {
            result.cookie?.dynamicKey =
                isNeeded ? listeners.first { $0.name == listener.name }?.cookie?.dynamicKey : nil
        }
        return result
    }

    /// Listeners whose computed cookies have no key yet.
    public var listenersWithoutKey: [Int] {
        listeners.indices.filter {
            listeners[$0].cookie?.dynamic == true && listeners[$0].cookie?.dynamicKey == nil
        }
    }

    /// Machines join and leave; a file can only say how those that are there shall be.
    private func merging(nodes wanted: [Node]) throws(EditError) -> [Node] {
        if wanted.isEmpty { return nodes }
        let missing = nodes.map(\.name).filter { name in !wanted.contains { $0.name == name } }
        let extra = wanted.map(\.name).filter { name in !nodes.contains { $0.name == name } }
        if !missing.isEmpty || !extra.isEmpty { throw .otherNodes(missing: missing, extra: extra) }
        var result = nodes
        for index in result.indices {
            guard let node = wanted.first(where: { $0.name == result[index].name }) else { continue }
            result[index].standby = node.standby
            result[index].maintenance = node.maintenance
            result[index].role = node.role
            result[index].attributes = node.attributes
            result[index].utilization = node.utilization
            if !node.addresses.isEmpty { result[index].addresses = node.addresses }
        }
        return result
    }
}
