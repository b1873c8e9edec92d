import ClusterConfig
import ClusterModel
import Foundation
import ImportReport
import PacemakerCIB
import Primitives
import Testing

/// The CIBs of `SchedulerCasesTests`: nothing that is in them may be lost in silence.
@Suite
struct ImportCasesTests {
    /// A CIB without its status, a line for each element.
    private struct Document {
        var name: String
        var lines: [Substring]

        var text: String { lines.joined(separator: "\n") }

        /// The same without one line.
        func without(_ index: Int) -> String {
            var others = lines
            others[index] = ""
            return others.joined(separator: "\n")
        }
    }

    private static func documents(in cases: URL) throws -> [Document] {
        let folder = cases.appending(path: "xml")
        let files = try FileManager.default.contentsOfDirectory(at: folder, includingPropertiesForKeys: nil)
        return try files.sorted { $0.path < $1.path }.map { file in
            let text = try String(contentsOf: file, encoding: .utf8)
            let lines = text.split(separator: "\n", omittingEmptySubsequences: false)
            let end = try #require(lines.firstIndex { $0.contains("</configuration>") }, "\(file.lastPathComponent)")
            return Document(name: file.lastPathComponent, lines: lines[...end] + ["</cib>"])
        }
    }

    /// A corosync.conf with the nodes of a CIB.
    private static func corosync(_ document: Document) -> String {
        let names = document.lines.compactMap { line in
            line.firstMatch(of: /<node .*uname="([^"]*)"/).map { String($0.1) }
        }
        let nodes = names.enumerated().map { "node {\nname: \($1)\nring0_addr: 172.31.\($0 / 250).\($0 % 250 + 1)\n}" }
        return "totem {\ncluster_name: x\n}\nnodelist {\n\(nodes.joined(separator: "\n"))\n}\n"
    }

    @Test
    func `The CIBs of the corpus can be read back, and each element is carried over or listed`() throws {
        let documents = try Self.documents(in: SchedulerCasesTests.corpus)
        #expect(try readBack(documents).faultless == documents.count)
        #expect(try removeEachElement(of: documents) > 25)
    }

    @Test(.enabled(if: SchedulerCasesTests.exists, SchedulerCasesTests.condition))
    func `Each CIB gives a file that can be read back, or the list says what is wrong with it`() throws {
        let documents = try Self.documents(in: SchedulerCasesTests.folder)
        #expect(documents.count == 219)
        let (faultless, resources) = try readBack(documents)
        #expect(
            faultless > 200 && resources > 350,
            "\(faultless) of 219 files need no correction; \(resources) resources"
        )
    }

    private func readBack(_ documents: [Document]) throws -> (faultless: Int, resources: Int) {
        var (faultless, resources) = (0, 0)
        for document in documents {
            let cluster = try ImportText.imported(document.text, Self.corosync(document))
            resources += cluster.configuration.resources.count
            if cluster.findings.contains(where: { $0.kind == .fault }) { continue }
            faultless += 1
            var files: [String: [String: String]] = [:]
            for device in cluster.configuration.fenceDevices {
                files[device.name] = device.secrets.mapValues { _ in "/s" }
            }
            let text = ClusterYAML.text(cluster.configuration, secretFiles: files)
            do throws(Diagnostics) {
                let read = try ClusterDocument(yaml: text).resolved { device, parameter, _ in
                    cluster.configuration.fenceDevices.first { $0.name == device }?.secrets[parameter] ?? Secret("")
                }
                #expect(read == cluster.configuration, "\(document.name)")
            } catch {
                Issue.record("\(document.name): \(error)")
            }
        }
        return (faultless, resources)
    }

    /// What says nothing but what is so anyway, or needs no saying.
    private static let usual = [
        "clone-node-max=1", "collocated=true", "enable-acl=false", "globally-unique=false", "have-watchdog=false",
        "interleave=false", "startup-fencing=true", "start-failure-is-fatal=true", "no-quorum-policy=stop",
        "maintenance=false",
        "maintenance-mode=false", "notify=false",
        "ordered=false", "promoted-max=1", "promoted-node-max=1",
        "node-health-strategy=none", "is-managed=1",
        "ordered=true", "pcmk_host_check=static-list", "record-pending=false", "standby=false", "standby=off",
        "stonith-action=reboot", "stonith-enabled=1", "stonith-enabled=true",
        "stonith-timeout=60s", "stop-all-resources=false", "stop-orphan-actions=true", "stop-orphan-resources=true",
        "symmetric-cluster=true", "target-role=Started", "target-role=started",
    ].map { "name=\"\($0.replacing("=", with: "\" value=\""))\"" }

    /// Times of the kind, and those of all where each operation has its own; promotions that are no longer than a start, and
    /// starts and stops that are no longer than a promotion; sets with nothing in them.
    private static let needless = [
        "interval=\"5s\" name=\"monitor\"", "timeout=\"20\"", "timeout=\"20s\"", "name=\"timeout\"", "name=\"promote\"",
        "name=\"demote\"", "name=\"start\" timeout=\"120\"", "name=\"stop\" timeout=\"120\"",
        "name=\"monitor\" interval=\"5s\"", "name=\"start\" interval=\"0\" id=",
        "<meta_attributes", "<instance_attributes", "target-role\" value=\"Promoted\"",
        // The resource of this clone is listed as not carried over.
        "dlm-clone-meta_attributes-clone-max",
        // A node has one instance, and so one promotion score.
        "master-child_rsc1:0",
    ]

    @Test(.enabled(if: SchedulerCasesTests.exists, SchedulerCasesTests.condition))
    func `Each element is carried over or listed: without it something would be different`() throws {
        #expect(try removeEachElement(of: Self.documents(in: SchedulerCasesTests.folder)) > 200)
    }

    /// Records an issue for each element whose removal changes nothing, and returns the number of kinds tried.
    private func removeEachElement(of documents: [Document]) throws -> Int {
        var seen: Set<String> = []
        var silent: [String] = []
        for document in documents {
            let corosync = Self.corosync(document)
            let whole = try ImportText.imported(document.text, corosync)
            let told = Set(whole.findings.filter { $0.file == "cib.xml" }.flatMap(\.lines))
            // The lines of the elements around the one that is looked at, with their margins.
            var around: [(margin: Int, line: Int)] = []
            for (index, line) in document.lines.enumerated() where !line.contains("</") {
                let element = line.drop { $0 == " " || $0 == "\t" }
                let margin = line.prefix(line.count - element.count).reduce(0) { $0 + ($1 == "\t" ? 8 : 1) }
                around.removeAll { $0.margin >= margin }
                around.append((margin, index + 1))
                if around.contains(where: { told.contains($0.line) }) { continue }
                // One of each kind: its name and what it says, without ids.
                let kind = element.replacing(/\ (id|rsc|with-rsc|first|then|uname)="[^"]*"/, with: "")
                guard element.hasSuffix("/>"), element.contains("="), seen.insert(String(kind)).inserted else {
                    continue
                }
                let other = try ImportText.imported(document.without(index), corosync)
                if other.configuration == whole.configuration, other.findings == whole.findings,
                    other.agentState == whole.agentState
                {
                    silent.append("\(document.name):\(index + 1): \(element)")
                }
            }
        }
        for line in silent where !(Self.usual + Self.needless).contains(where: line.contains) {
            Issue.record("\(line)")
        }
        return seen.count
    }
}
