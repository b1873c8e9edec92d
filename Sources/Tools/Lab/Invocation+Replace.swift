internal import CLinux
public import LinuxIO
public import Processes

extension Invocation {
    /// Becomes the program: same process, same standard descriptors, signals as they are; returns only by throwing.
    ///
    /// Of the description only the program, its words, environment, directory and cgroup count.
    public func replaceThisProcess() throws(SystemError) -> Never {
        try? cgroup?.enter()
        if let directory {
            try SystemError.check("chdir", directory) { chdir(directory) == 0 ? 0 : -Int(haven_errno()) }
        }
        let variables = environment?.map { "\($0.key)=\($0.value)" }.sorted()
        let result = withCStrings([executable] + arguments) { words in
            withCStrings(variables ?? []) { haven_execute(executable, words, variables == nil ? nil : $0) }
        }
        throw SystemError(call: "start", subject: executable, code: Int32(-result))
    }
}
