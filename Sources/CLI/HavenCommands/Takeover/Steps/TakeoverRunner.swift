import CLinux
import ClusterModel
import ClusterSetup
import LinuxIO

/// Runs the steps of a takeover or its undo that the journal does not list as finished.
struct TakeoverRunner {
    let session: Session
    let remoteShell: [String]
    let accepted: Set<Obstacle.Kind>
    let isCheck: Bool

    private var marks: TakeoverMarks { TakeoverMarks(.standard) }

    private static let lockPath: String = "/run/haven-takeover.lock"

    func takeOver(name: String?, nodes: [String]) throws {
        let context: TakeoverContext
        var obstacles: [Obstacle] = []
        if let journal: TakeoverJournal = try begin() {
            try checkResumption(of: journal, name: name, nodes: nodes)
            if journal.isComplete {
                if !isCheck { try marks.finish() }
                return session.print("The takeover is complete; haven takeover --undo goes back.")
            }
            context = TakeoverContext(journal, remoteShell: remoteShell, session)
            if journal.finished.contains(.configure), journal.begun.isDisjoint(with: [.handOverPorts, .retire]) {
                obstacles = journal.changes(in: try NodeSurvey.digests(of: context.site.ask { _ in .survey }))
            }
        } else {
            let check: SiteCheck =
                try SiteCheck(name: name, nodes: nodes, shell: ClusterMembership.shell(remoteShell), session.host)
            context = TakeoverContext(check.journal, remoteShell: remoteShell, session)
            for remark in check.remarks { context.report(remark) }
            obstacles = check.obstacles
        }
        try run(context, obstacles, remedy: "haven takeover continues from here, and haven takeover --undo goes back")
        if isCheck { return }
        context.report("Haven runs the site. See haven status; haven takeover --undo goes back.")
        // The takeover has succeeded in any case.
        session.print(
            (try? SurvivalText.text(session.survival())) ?? "Run haven failover check to see what it would survive."
        )
    }

    func undo() throws {
        guard var journal: TakeoverJournal = try begin() else {
            throw CommandFailure(.failed, "this node has no record of a takeover; run this on the node where it began")
        }
        let isNew: Bool = !journal.isUndoing
        if isNew { (journal.isUndoing, journal.accepted) = (true, []) }
        let context: TakeoverContext = TakeoverContext(journal, remoteShell: remoteShell, session)
        let obstacles: [Obstacle] = isNew ? try UndoSteps(context: context).obstacles() : []
        try run(context, obstacles, remedy: "haven takeover --undo continues from here")
        if isCheck { return }
        try DurableFile.remove(TakeoverContext.journalPath)
        context.report("The former programs run the site again.")
    }

    /// Excludes other takeovers until this process ends, and reads the journal.
    private func begin() throws -> TakeoverJournal? {
        guard geteuid() == 0 else { throw CommandFailure(.failed, "a takeover needs root") }
        if !isCheck, !FileLock.tryLock(try Descriptor.open(Self.lockPath, O_RDWR | O_CREAT, mode: 0o600).release()) {
            throw CommandFailure(.failed, "another haven takeover runs on this node; wait for its end")
        }
        guard let journal: TakeoverJournal = try TakeoverContext.loadJournal(session.host) else { return nil }
        let needsCluster: Bool =
            journal.finished.contains(.setUp) && !journal.finished.contains(.stopHaven)
            && !journal.begun.contains(.removeHaven)
        if needsCluster, !session.host.isFile(AgentPaths.standard.identity) {
            let remedy: String =
                "on every node, delete \(TakeoverContext.directory), and */\(RetiredUnit.dropInName) and "
                + "\(KeepalivedStandIn.followerUnit) in /etc/systemd/system; then run systemctl daemon-reload and restart the former programs"
            throw CommandFailure(.failed, "the Haven cluster of the recorded takeover no longer exists; \(remedy)")
        }
        return journal
    }

    private func checkResumption(of journal: TakeoverJournal, name: String?, nodes: [String]) throws {
        if journal.isUndoing { throw CommandFailure(.failed, "an undo is unfinished; run haven takeover --undo first") }
        let forms: Set<String> = Set(journal.nodes.flatMap { [$0.name, $0.setupArgument] })
        guard name ?? journal.name == journal.name, forms.isSuperset(of: nodes) else {
            let site: String = ([journal.name] + journal.nodes.map(\.setupArgument)).joined(separator: " ")
            throw CommandFailure(.usage, "the takeover began as \(site); to change that, run haven takeover --undo")
        }
    }

    private func run(_ context: TakeoverContext, _ obstacles: [Obstacle], remedy: String) throws {
        context.journal.accepted.formUnion(accepted)
        let all: [TakeoverStep] = context.journal.steps
        let left: [(step: TakeoverStep, line: String)] = zip(1..., all)
            .filter { !context.journal.finished.contains($1) }.map { ($1, "[\($0)/\(all.count)] \($1.title)") }
        let nodes: String = context.journal.nodes.map(\.setupArgument).joined(separator: " ")
        context.report("Cluster \(context.journal.name): \(nodes)")
        if isCheck { for (_, line) in left { context.report(line) } }
        try context.enforce(obstacles)
        if isCheck {
            let isResumed: Bool = !context.journal.begun.isDisjoint(with: all)
            return context.report(
                "\(isResumed ? "These steps are left" : "The check passed"), and nothing was changed."
            )
        }
        for (step, line) in left {
            let isRepeated: Bool = !context.journal.begun.insert(step).inserted
            try context.save()
            try marks.begin(isUndo: context.journal.isUndoing, process: getpid())
            context.report(line)
            do {
                try perform(step, isRepeated: isRepeated, context)
            } catch {
                throw CommandFailure(.failed, "\(CommandFailure(wrapping: error).message)\n\(remedy)")
            }
            context.journal.finished.insert(step)
            try context.save()
        }
        try marks.finish()
    }

    private func perform(_ step: TakeoverStep, isRepeated: Bool, _ context: TakeoverContext) throws {
        let (forward, back): (ForwardSteps, UndoSteps) = (ForwardSteps(context: context), UndoSteps(context: context))
        switch step {
        case .setUp: try forward.setUp(isRepeated: isRepeated)
        case .releasePacemaker: try PacemakerControl.setMaintenance(true)
        case .configure: try forward.configure()
        case .releaseKeepalived: try forward.releaseKeepalived()
        case .adopt: try forward.adopt()
        case .handOverPorts: try PortHandover(context: context).toHaven()
        case .retire: try forward.retire()
        case .restoreUnits:
            try context.site.change { .restore((context.journal.services[$0] ?? []).flatMap { [$0] + $0.helpers }) }
        case .returnPorts: try PortHandover(context: context).toHAProxy()
        case .releaseHaven: try back.releaseHaven()
        case .startPacemaker: try back.startPacemaker()
        case .stopHaven: try back.stopHaven()
        case .resumePacemaker: try PacemakerControl.setMaintenance(false)
        case .startKeepalived: try back.startKeepalived()
        case .enable: try context.setEnabled(true)
        case .startDependents: try back.startDependents()
        case .removeHaven: try context.site.change { _ in .destroyHaven }
        }
    }
}
