internal import CLinux
internal import Glibc
internal import Primitives
internal import Processes
internal import StandbyChecks

/// Follows the paths that a resource's definition names, and those in the configuration files among them.
struct FileSurvey {
    private struct Reference {
        var path: String
        /// Whether it is read, whatever its name.
        var isConfiguration: Bool
        /// Whether both nodes get it from the same file on the cluster's disk.
        var isCommon: Bool = false
        /// Whether only its directory is named.
        var isGuess: Bool = false
        /// Whether the service may do without it, whatever its name.
        var isOptional: Bool = false
        /// Whether it is a directory from which an interpreter loads modules.
        var hasModules: Bool = false
    }

    /// What is there is made at run time.
    private static let volatile: [String] = [
        "/dev/fd", "/dev/shm", "/proc", "/run", "/sys", "/tmp", "/var/lock", "/var/run", "/var/tmp",
    ]
    /// These are the same wherever the package is.
    private static let packaged: [String] = [
        "/bin", "/lib", "/sbin", "/usr/bin", "/usr/lib", "/usr/libexec", "/usr/sbin", "/usr/share",
    ]
    private static let longestFile: Int = 256 << 10
    private static let mostPaths: Int = 2048
    private static let mostEntries: Int = 4096
    private static let mostSampled: Int = 64
    private static let mostSentEntries: Int = 1024
    /// What a service or an editor leaves in a directory.
    private static let leftovers: [String] = [".log", ".pid", ".bak", "~", "-info", "__pycache__", "lost+found"]
    private static let mostLinks: Int = 16
    private static let readTime: Duration = .seconds(5)

    private(set) var files: [String: StartObservation.File] = [:]
    /// The paths and patterns that were looked for.
    private(set) var named: Set<String> = []
    private(set) var users: Set<String> = []
    private(set) var addresses: Set<IPAddress> = []
    private(set) var isIncomplete: Bool = false
    private let job: StartJob
    private let service: ServiceProcesses
    private let mounts: LocalMounts
    private let isHolder: Bool
    private var details: FileDetails = FileDetails()
    /// The directories of the named paths; the service may make a file, but seldom the directory for it.
    private var parents: Set<String> = []
    private var sentEntries: Int = 0
    private var pending: ArraySlice<Reference> = []
    /// The files that nothing names, and that the service may not read, such as an old copy of its configuration.
    private var strays: Set<String> = []

    /// `service` is nil on a standby.
    init(_ job: StartJob, service: ServiceProcesses?) {
        (self.job, self.service, isHolder) = (job, service ?? ServiceProcesses(), service != nil)
        mounts = LocalMounts(clusterPaths: job.clusterPaths)
    }

    /// Adds what a definition names, directly or through its files.
    mutating func follow(_ definition: ConfigurationReferences, optional: [String] = []) {
        users.formUnion(definition.users)
        addresses.formUnion(definition.addresses)
        // A script loads its modules from its own directory.
        for path in definition.paths.map(\.text) where Self.isScript(path) {
            let directory: String = AbsolutePath.parent(of: path)
            guard Self.isSiteDirectory(directory) else { continue }
            pending.append(Reference(path: directory, isConfiguration: false, hasModules: true))
        }
        pending += definition.paths.map { Reference(path: $0.text, isConfiguration: true) }
        pending += optional.map { Reference(path: $0, isConfiguration: true, isOptional: true) }
        visitPending()
    }

    /// Adds the programs that run on the holder; one that is elsewhere in the search path counts too.
    mutating func add(programs: [String: String]) {
        for (path, name) in programs.sorted(by: { $0.key < $1.key })
        where !job.earlier.provides(path) && !isVolatile(path) {
            let isPresent: Bool = access(path, X_OK) == 0
            guard isPresent || !name.contains("/") && Invocation.find(name) != nil else { continue }
            var file: StartObservation.File = files[path] ?? StartObservation.File(.program)
            (file.namedAs, file.isOnSharedDisk) = (nil, mounts.sharedMount(of: path) != nil)
            var status: stat = stat()
            if isPresent, !file.isOnSharedDisk, stat(path, &status) == 0 {
                (file.fingerprint, file.missingLibraries) = (UInt64(status.st_size), details.missingLibraries(of: path))
            }
            files[path] = file
            pending += moduleDirectories(of: path).map {
                Reference(path: $0, isConfiguration: false, isOptional: true, hasModules: true)
            }
        }
        visitPending()
    }

    /// Adds the directories of the paths that were followed; `inRuntime` includes those in `/run`.
    mutating func addParents(inRuntime: Bool) {
        for path in parents.sorted() where files[path] == nil && files.count < StartObservation.mostFiles {
            let resolved: String = job.earlier.locate(Self.resolve(path, job.earlier))
            let isWanted: Bool = !isVolatile(resolved) || inRuntime && resolved.hasPrefix("/run/")
            guard isWanted, !job.earlier.provides(resolved), mounts.sharedMount(of: resolved) == nil else { continue }
            named.insert(path)
            var status: stat = stat()
            guard stat(path, &status) == 0, Self.kind(of: status) == .directory else { continue }
            var file: StartObservation.File = StartObservation.File(.directory)
            (file.namedAs, file.isInput, file.access) = (path, false, details.access(status))
            file.isOwnedByService = service.users[status.st_uid] != nil
            file.isUnwritable = FileDetails.isUnwritable(path)
            files[path] = file
        }
    }

    /// Adds the holder's files that no file on this node names.
    mutating func add(common paths: [String]) {
        for path in paths where files[path] == nil {
            examine(path, as: nil, Reference(path: path, isConfiguration: false))
        }
    }

    /// Where a path leads, also if its end is missing; it stops before the cluster's own mounts and links.
    static func resolve(_ path: String, _ provisions: Provisions) -> String {
        var (done, rest, links): (String, [Substring], Int) = ("", path.split(separator: "/"), 0)
        while !rest.isEmpty, !provisions.provides(done) {
            done += "/" + rest.removeFirst()
            guard !provisions.provides(done), links < mostLinks, let target: String = linkTarget(of: done) else {
                continue
            }
            let whole: String = target.hasPrefix("/") ? target : AbsolutePath.parent(of: done) + "/" + target
            (done, rest, links) = ("", AbsolutePath.normalized(whole).split(separator: "/") + rest, links + 1)
        }
        return AbsolutePath.normalized(([done[...]] + rest).joined(separator: "/"))
    }

    private static func isScript(_ path: String) -> Bool {
        [".py", ".pl", ".rb", ".js", ".php", ".jar"].contains(where: path.hasSuffix)
    }

    /// Whether a directory holds what a site has put there for one purpose.
    private static func isSiteDirectory(_ path: String) -> Bool {
        path.dropFirst().contains("/") && !AbsolutePath.path(path, isWithinAnyOf: Provisions.systemDirectories)
    }

    private func moduleDirectories(of program: String) -> [String] {
        guard let name: Substring = program.split(separator: "/").last, name.hasPrefix("python") else { return [] }
        let environments: [String] = files.keys.sorted().compactMap { path in
            path.firstRange(of: "/bin/python").map { "\(path[..<$0.lowerBound])/lib" }
        }.filter(Self.isSiteDirectory)
        guard environments.isEmpty else { return environments.map { "\($0)/\(name)/site-packages" } }
        return ["/usr/lib/python3/dist-packages", "/usr/local/lib/\(name)/dist-packages"]
            + ["/usr/lib", "/usr/lib64", "/usr/local/lib"].map { "\($0)/\(name)/site-packages" }
    }

    private mutating func visitPending() {
        defer { for path in strays { files[path]?.isInput = false } }
        while let reference: Reference = pending.popFirst() {
            guard named.count < Self.mostPaths, files.count < StartObservation.mostFiles else {
                isIncomplete = true
                return
            }
            visit(reference)
        }
    }

    private func isVolatile(_ path: String) -> Bool { AbsolutePath.path(path, isWithinAnyOf: Self.volatile) }

    private mutating func visit(_ reference: Reference) {
        var path: String = job.earlier.locate(reference.path)
        let parent: String = AbsolutePath.parent(of: path)
        if !reference.isGuess, !reference.isCommon, Self.isSiteDirectory(parent), parents.count < Self.mostPaths {
            parents.insert(parent)
        }
        // Of a log, only the directory must be there.
        if path.hasPrefix("/var/log/") { path = "/" + path.split(separator: "/").prefix(3).joined(separator: "/") }
        guard !isVolatile(path), named.insert(path).inserted else { return }
        let resolved: String = job.earlier.locate(Self.resolve(path, job.earlier))
        if job.earlier.provides(resolved) { return readFromClusterDisk(resolved, reference) }
        let name: String? = reference.isCommon ? nil : path
        guard let pattern: Substring = path.split(separator: "/").last, pattern.contains(where: "*?[".contains) else {
            return examine(path, as: name, reference)
        }
        let directory: String = AbsolutePath.parent(of: path)
        guard mounts.sharedMount(of: resolved) == nil else { return }
        for entry in listDirectory(directory, limit: Self.mostEntries).sorted()
        where fnmatch(String(pattern), entry, 0) == 0 && files.count < StartObservation.mostFiles {
            examine("\(directory)/\(entry)", as: name, reference)
        }
    }

    private mutating func examine(_ path: String, as name: String?, _ reference: Reference) {
        var status: stat = stat()
        if !reference.isGuess, !reference.isOptional {
            strays.remove(path)
        } else if files[path] == nil, reference.isOptional || !ConfigurationReferences.isConventional(path) {
            strays.insert(path)
        }
        let resolved: String = Self.resolve(path, job.earlier)
        guard files[path] == nil, !job.earlier.provides(resolved), !isVolatile(resolved), stat(path, &status) == 0,
            let kind: StartObservation.File.Kind = Self.kind(of: status)
        else { return }
        let isSystem: Bool = AbsolutePath.path(path, isWithinAnyOf: Provisions.systemDirectories)
        let isConfiguration: Bool = ConfigurationReferences.suffixes.contains(where: path.hasSuffix)
        var file: StartObservation.File = StartObservation.File(kind)
        file.isChanged = isWritten(status)
        let isOutput: Bool = kind == .file && !isSystem && (file.isChanged || path.hasPrefix("/var/log/"))
        if isOutput, !isConfiguration { return }
        let mount: String? = mounts.sharedMount(of: resolved)
        (file.namedAs, file.isOnSharedDisk) = (name, mount != nil)
        file.isInput = isSystem || !isOutput && isInput(path, kind, owner: status.st_uid)
        file.isOwnedByService = service.users[status.st_uid] != nil
        defer { files[path] = file }
        guard mount == nil, kind != .device else { return }
        let isPackaged: Bool = AbsolutePath.path(resolved, isWithinAnyOf: Self.packaged)
        if !isPackaged { file.access = details.access(status) }
        if kind == .directory {
            list(path, owner: status.st_uid, into: &file, hasModules: reference.hasModules)
            guard !isPackaged, path.dropFirst().contains("/"), !path.hasPrefix("/var/log") else { return }
            pending += ConfigurationReferences.suffixes.map {
                Reference(path: "\(path)/*\($0)", isConfiguration: true, isGuess: true)
            }
        } else if !isPackaged, file.isInput || isConfiguration || file.isOwnedByService && !file.isChanged {
            read(path, into: &file, isText: isConfiguration || reference.isConfiguration && file.isInput)
        }
    }

    private mutating func list(_ path: String, owner: uid_t, into file: inout StartObservation.File, hasModules: Bool) {
        let entries: [String] = listDirectory(path, limit: Self.mostEntries).sorted()
        (file.isEmpty, file.isUnwritable) = (entries.isEmpty, FileDetails.isUnwritable(path))
        guard hasModules || !AbsolutePath.path(path, isWithinAnyOf: Provisions.systemDirectories) else { return }
        var status: stat = stat()
        for entry in entries.prefix(Self.mostSampled) where lstat("\(path)/\(entry)", &status) == 0 {
            if isWritten(status) { file.isChanged = true }
            if status.st_uid != owner { file.foreignEntries.insert(entry) }
        }
        if file.isChanged, job.resource.device != path { file.isInput = false }
        file.needsEntries = hasModules || file.isInput && Self.isSiteDirectory(path)
        guard !isHolder || file.needsEntries || file.isOwnedByService else { return }
        // Messages quote the names, so they must not be able to drive a terminal.
        let wanted: [String] = entries.filter { entry in
            !Self.leftovers.contains(where: entry.hasSuffix) && entry.utf8.allSatisfy { (0x20..<0x7F).contains($0) }
        }
        let limit: Int = min(hasModules ? .max : Self.mostSampled, Self.mostSentEntries - sentEntries)
        file.entries = Set(isHolder ? wanted.prefix(limit) : wanted[...])
        if isHolder { sentEntries += file.entries.count }
    }

    private mutating func read(_ path: String, into file: inout StartObservation.File, isText: Bool) {
        guard isText || [".pem", ".crt", ".cer"].contains(where: path.hasSuffix) else { return }
        let bytes: [UInt8] = readRegularFile(path, limit: Self.longestFile) ?? []
        if bytes.firstRange(of: "-----BEGIN CERTIFICATE".utf8) != nil { file.isExpired = details.isExpired(path) }
        let text: [UInt8] = Self.configuration(bytes)
        guard isText, text.count == bytes.count else { return }
        file.fingerprint = text.reduce(0xCBF2_9CE4_8422_2325) { ($0 ^ UInt64($1)) &* 0x100_0000_01B3 }
        add(ConfigurationReferences(in: text, directory: AbsolutePath.parent(of: path)), isCommon: false)
    }

    /// Whether a file has changed since the service started, allowing for a tick of the kernel's clock.
    private func isWritten(_ status: stat) -> Bool {
        let time: Double = Double(status.st_mtim.tv_sec) * 1000 + Double(status.st_mtim.tv_nsec) / 1_000_000
        return service.started.map { time + 10 >= Double($0) } ?? false
    }

    /// Whether the service cannot have created something that is outside the system's directories.
    private func isInput(_ path: String, _ kind: StartObservation.File.Kind, owner: uid_t) -> Bool {
        if job.resource.device == path { return true }
        switch kind {
        case .program: return true
        // An agent's other devices may be those that it assembles.
        case .device: return false
        case .file, .directory:
            let isState: Bool = path.hasPrefix("/var/") && !AbsolutePath.path(path, isWithin: "/var/www")
            return !isState && service.users[owner] == nil && (!isHolder || service.started != nil)
        }
    }

    /// A `Filesystem` agent kills every process that has a file open on its disk, so a child reads these.
    private mutating func readFromClusterDisk(_ path: String, _ reference: Reference) {
        guard isHolder, !reference.isCommon, let find: String = Invocation.find("find") else { return }
        let own: [String] = reference.isConfiguration ? ["-path", path] : ["-false"]
        let names: [String] = ConfigurationReferences.suffixes.flatMap { ["-o", "-name", "*\($0)"] }
        var invocation: Invocation = Invocation(
            find,
            [path, "-maxdepth", "1", "-type", "f", "-size", "-\(Self.longestFile)c", "("] + own + names
                + [")", "-exec", "grep", "-hIv", "^#", "{}", "+"]
        )
        (invocation.output, invocation.leftovers) = (.capture(limit: Self.longestFile), .kill)
        (invocation.environment, invocation.directory) = (["PATH": Invocation.searchPath], "/")
        let text: [UInt8] = (try? ChildProcess.run(invocation, timeout: Self.readTime))?.output.bytes ?? []
        add(ConfigurationReferences(in: Self.configuration(text)), isCommon: true)
    }

    private mutating func add(_ references: ConfigurationReferences, isCommon: Bool) {
        addresses.formUnion(references.addresses.sorted().prefix(max(0, Self.mostPaths - addresses.count)))
        users.formUnion(references.users.sorted().prefix(max(0, StartObservation.mostUsers - users.count)))
        pending += references.paths.prefix(max(0, Self.mostPaths - pending.count)).map {
            Reference(path: $0.text, isConfiguration: $0.isIncluded, isCommon: isCommon)
        }
    }

    /// Nothing for a binary file, and for keys and certificates, which may differ between nodes.
    private static func configuration(_ bytes: [UInt8]) -> [UInt8] {
        bytes.contains(0) || bytes.firstRange(of: "-----BEGIN ".utf8) != nil ? [] : bytes
    }

    private static func kind(of status: stat) -> StartObservation.File.Kind? {
        switch status.st_mode & S_IFMT {
        case S_IFREG: status.st_mode & 0o111 == 0 ? .file : .program
        case S_IFDIR: .directory
        case S_IFBLK: .device
        default: nil
        }
    }
}
