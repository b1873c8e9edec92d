import ArgumentParser
import ClusterModel
import ConfigurationSchema
import Primitives

/// What a command's script options ask for.
///
/// `ScriptRun` carries it out around the command.
struct ScriptSettings {
    /// What `-f` means for a command.
    enum Staging {
        /// It cannot work on a file.
        case refused
        /// It shows the file.
        case reads
        /// It changes the file.
        case changes
    }

    var staging: Staging = .refused
    var file: String?
    var wait: Duration?
    var skipsExisting: Bool = false
    var skipsMissing: Bool = false
}

extension ScriptSettings {
    /// Finds the command's option group by its type, so that declaring the options is enough to make them work.
    init(of command: any ParsableCommand) {
        let groups: [any ScriptOptionGroup] = Mirror(reflecting: command).children.compactMap {
            $0.value as? any ScriptOptionGroup
        }
        self = groups.first?.settings ?? ScriptSettings()
    }
}

/// One of the option groups below; a command declares at most one.
///
/// They do not contain each other, because ArgumentParser's checks of nested groups are slow in a debug build.
protocol ScriptOptions: ParsableArguments {
    var settings: ScriptSettings { get }
}

private protocol ScriptOptionGroup {
    var settings: ScriptSettings { get }
}

extension OptionGroup: ScriptOptionGroup where Value: ScriptOptions {
    fileprivate var settings: ScriptSettings { wrappedValue.settings }
}

/// The value of `--wait`.
struct WaitTime: ExpressibleByArgument, CustomStringConvertible {
    /// As in pcs.
    static let usual: WaitTime = WaitTime(3_600_000)

    private let time: Milliseconds

    var limit: Duration { time.duration }
    var description: String { time.description }

    private init(_ time: Milliseconds) { self.time = time }

    /// Takes seconds or a duration up to 30 days.
    ///
    /// As in pcs, 0 selects the default.
    init?(argument: String) {
        guard let time: Milliseconds = Milliseconds(argument, bare: .seconds),
            time <= ConfigurationLimits.orderTime.upperBound
        else { return nil }
        self = time == 0 ? .usual : WaitTime(time)
    }
}

/// `-f`, for a command that shows the configuration.
struct ShowOptions: ScriptOptions {
    @Option(name: .shortAndLong, help: EditOptions.help, completion: .file())
    var file: String?

    var settings: ScriptSettings { ScriptSettings(staging: .reads, file: file) }
}

/// `--wait` alone, for a change whose `-f` has another meaning.
struct WaitOptions: ScriptOptions {
    static let help: ArgumentHelp = ArgumentHelp(
        "Wait until the cluster has settled, and fail if it cannot. Limit the time with --wait=90 or --wait=5m.",
        valueName: "time"
    )

    @Option(defaultAsFlag: WaitTime.usual, help: WaitOptions.help)
    var wait: WaitTime?

    var settings: ScriptSettings { ScriptSettings(wait: wait?.limit) }
}

/// A hidden `-f` for a change that cannot be staged, so that the refusal can say why.
struct UnstagedOptions: ScriptOptions {
    @Option(name: .shortAndLong, help: .private)
    var file: String?

    var settings: ScriptSettings { ScriptSettings(file: file) }
}

/// `--wait` and the hidden `-f`, for a change that cannot be staged.
struct ActionOptions: ScriptOptions {
    @Option(name: .shortAndLong, help: .private)
    var file: String?

    @Option(defaultAsFlag: WaitTime.usual, help: WaitOptions.help)
    var wait: WaitTime?

    var settings: ScriptSettings { ScriptSettings(file: file, wait: wait?.limit) }
}

/// `-f` and `--wait`, for a change of the configuration.
struct EditOptions: ScriptOptions {
    static let help: ArgumentHelp = "Use this file from haven cluster cib instead of the cluster."

    @Option(name: .shortAndLong, help: EditOptions.help, completion: .file())
    var file: String?

    @Option(defaultAsFlag: WaitTime.usual, help: WaitOptions.help)
    var wait: WaitTime?

    var settings: ScriptSettings { ScriptSettings(staging: .changes, file: file, wait: wait?.limit) }
}

/// `--if-not-exists` with the options of any edit.
struct CreateOptions: ScriptOptions {
    static let help: ArgumentHelp = "If it exists already, keep it and succeed; a warning says how it differs."

    @Option(name: .shortAndLong, help: EditOptions.help, completion: .file())
    var file: String?

    @Option(defaultAsFlag: WaitTime.usual, help: WaitOptions.help)
    var wait: WaitTime?

    @Flag(help: help)
    var ifNotExists: Bool = false

    var settings: ScriptSettings {
        ScriptSettings(staging: .changes, file: file, wait: wait?.limit, skipsExisting: ifNotExists)
    }
}

/// `--if-exists` with the options of any edit.
struct DeleteOptions: ScriptOptions {
    static let help: ArgumentHelp = "If it does not exist, do nothing and succeed."

    @Option(name: .shortAndLong, help: EditOptions.help, completion: .file())
    var file: String?

    @Option(defaultAsFlag: WaitTime.usual, help: WaitOptions.help)
    var wait: WaitTime?

    @Flag(help: help)
    var ifExists: Bool = false

    var settings: ScriptSettings {
        ScriptSettings(staging: .changes, file: file, wait: wait?.limit, skipsMissing: ifExists)
    }
}
