public import ClusterModel
public import ConfigurationSchema
public import Primitives

extension ResourceWords {
    /// Changes a resource by the words of `create`; what they do not name stays.
    ///
    /// - Parameters:
    ///   - resource: The resource as it is.
    ///   - words: What follows the name; an empty value takes a parameter or an attribute back.
    /// - Returns: The resource as it shall be.
    /// - Throws: everything that is wrong with the words.
    public static func update(_ resource: Resource, words: [String]) throws(WordProblems) -> Resource {
        var gathering = Gathering()
        let sections = Sections(words, &gathering)
        var settings = parameters(resource.kind)
        for setting in sections.parameters {
            let place = settings.firstIndex { $0.name == setting.name }
            if let place, setting.value.isEmpty {
                settings.remove(at: place)
            } else if let place {
                settings[place] = setting
            } else if !setting.value.isEmpty {
                settings.append(setting)
            }
        }
        let read = read(name: resource.name, agent: resource.kind.agentName, parameters: settings, &gathering)
        guard let read else { throw WordProblems(problems: gathering.problems) }
        var changed = resource
        changed.kind = read.kind
        for (operation, settings) in sections.operations {
            gathering.attempt { () throws(WordProblem) in
                try set(operation: operation, settings, of: &changed, .seconds)
            }
        }
        for setting in sections.meta {
            gathering.attempt { () throws(WordProblem) in
                if setting.value.isEmpty {
                    try Resource.metaAttributes.unset(setting.name, in: &changed)
                } else {
                    try Resource.metaAttributes.apply(setting, to: &changed, bare: .seconds)
                }
            }
        }
        try gathering.finish()
        return changed
    }

    /// Changes attributes of a resource, of all members of a group, or of what a clone copies, and how it does.
    ///
    /// - Parameters:
    ///   - name: A resource, a group or a clone that there is.
    ///   - configuration: The configuration as it is.
    ///   - words: The attributes; an empty value takes one back.
    /// - Returns: The edit that does it.
    /// - Throws: everything that is wrong with the words.
    public static func update(
        metaOf name: ResourceName,
        in configuration: ClusterConfiguration,
        words: [String]
    ) throws(WordProblems) -> ConfigurationEdit {
        var gathering = Gathering()
        let known = configuration.clones?.first { $0.name == name || $0.resource == name }
        var clone = known
        var rest = ["meta"]
        for word in words {
            if clone != nil, let setting = Setting(word), ResourceClone.options[setting.name] != nil {
                gathering.attempt { () throws(WordProblem) in
                    if var changed = clone {
                        try ResourceClone.options.apply(setting, to: &changed, bare: .seconds)
                        clone = changed
                    }
                }
            } else {
                rest.append(word)
            }
        }
        try gathering.finish()
        let members = configuration.members(of: name)
        var changed: [Resource] = []
        for resource in configuration.resources where members.contains(resource.name) && rest.count > 1 {
            changed.append(try update(resource, words: rest))
        }
        if clone == known, changed.count == 1 { return .replaceResource(changed[0]) }
        return .replaceResources(changed, clone == known ? nil : clone)
    }
}
