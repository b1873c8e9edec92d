import ClusterModel
import Primitives

/// Finds the differences between a standby's files and the holder's.
struct FileComparison {
    typealias File = StartObservation.File

    let own: [String: File]
    let reference: [String: File]
    /// The paths and patterns that the standby's own configuration names.
    let named: Set<String>
    let holder: NodeName
    let job: StartJob

    func add(to verdict: inout StandbyVerdict) {
        // Only a pattern can bring in a file under another name.
        var extra: [(key: String, value: File)] = own.sorted { $0.key < $1.key }.filter { path, file in
            reference[path] == nil && file.isInput && file.namedAs.map { $0 != path } == true
        }
        for (path, wanted) in reference.sorted(by: { $0.key < $1.key })
        where wanted.namedAs.map(named.contains) != false {
            if let file: File = own[path] {
                compareAccess(of: file, with: wanted, at: path, &verdict)
                compareContent(of: file, with: wanted, at: path, &verdict)
                continue
            }
            let similar: [Int] = extra.indices.filter { extra[$0].value.namedAs == wanted.namedAs }
            if let index: Int = similar.first(where: { extra[$0].value.fingerprint == wanted.fingerprint }) {
                extra.remove(at: index)
            } else {
                let text: String = "there is no \(wanted.kind) \(path), as there is on \(holder)"
                verdict.add(text, isCertain: similar.isEmpty && isNeeded(wanted, at: path))
            }
        }
        for (path, _) in extra { verdict.add("it has \(path), unlike \(holder)", isCertain: false) }
    }

    private func isNeeded(_ file: File, at path: String) -> Bool {
        let mayAppear: Bool = file.kind == .device || file.isOnSharedDisk
        return file.isInput && !job.neighbours.provides(path) && !(mayAppear && job.earlier.isOpenEnded)
    }

    private func compareAccess(of file: File, with wanted: File, at path: String, _ verdict: inout StandbyVerdict) {
        if wanted.kind == .program, file.kind == .file {
            verdict.add("\(path) is not executable, as it is on \(holder)", isCertain: false)
        }
        if let access = file.access, let other = wanted.access, access != other,
            wanted.isOwnedByService || !access.isPublic
        {
            verdict.add(
                "\(path) is \(access), but \(other) on \(holder)",
                isCertain: isDenied(access, wanted) && !job.neighbours.provides(path)
            )
        }
        if file.isUnwritable, !wanted.isUnwritable, !wanted.isInput {
            verdict.add("the file system of \(path) is full or read-only, unlike on \(holder)", isCertain: false)
        }
        let lost: Set<String> = file.foreignEntries.intersection(wanted.entries).subtracting(wanted.foreignEntries)
        if wanted.isOwnedByService, let name: String = lost.min() {
            verdict.add("\(path)/\(name) has another owner than on \(holder)", isCertain: false)
        }
    }

    private func isDenied(_ access: File.Access, _ wanted: File) -> Bool {
        guard let user: String = job.resource.processUser, user == wanted.access?.owner, user != "root",
            access.owner == "root", access.group == "root"
        else { return false }
        return !access.isPublic || wanted.kind == .directory && wanted.isChanged && access.mode & 0o002 == 0
    }

    private func compareContent(of file: File, with wanted: File, at path: String, _ verdict: inout StandbyVerdict) {
        if let library: String = file.missingLibraries.subtracting(wanted.missingLibraries).min() {
            verdict.add("\(path) lacks the library \(library), unlike on \(holder)", isCertain: true)
        }
        if file.isExpired == true, wanted.isExpired == false {
            verdict.add("the certificate \(path) has expired, unlike on \(holder)", isCertain: true)
        }
        if file.isEmpty, !wanted.isEmpty {
            let isCertain: Bool = isNeeded(wanted, at: path) && wanted.isOnSharedDisk
            let isDisposable: Bool = AbsolutePath.path(path, isWithinAnyOf: ["/var/cache", "/var/log"])
            if wanted.isInput || wanted.isOwnedByService && wanted.isChanged && !isDisposable {
                verdict.add("\(path) is empty, unlike on \(holder)", isCertain: isCertain)
            }
        } else if wanted.needsEntries, let name: String = wanted.entries.subtracting(file.entries).min() {
            verdict.add("there is no \(path)/\(name), as there is on \(holder)", isCertain: false)
        } else if let fingerprint: UInt64 = wanted.fingerprint, file.fingerprint ?? fingerprint != fingerprint {
            verdict.add("\(path) differs from that on \(holder)", isCertain: false)
        }
    }
}
