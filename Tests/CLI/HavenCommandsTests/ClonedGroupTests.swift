import AdminAPI
import Primitives
import Testing

@testable import HavenCommands

/// Groups of which copies run on many nodes, as operators see them.
@Suite
struct ClonedGroupTests {
    @Test
    func `Of a cloned group the copies on a node are one, unless they are not alike`() {
        var view = exampleStatus()
        func copy(
            _ name: ResourceName,
            _ node: Int,
            _ state: ResourceView.State,
            _ reason: String = ""
        ) -> ResourceView {
            let home = "controller\(node)"
            var copy = ResourceView(name: "\(name):\(home)", agentName: "process", enabled: true, state: state)
            (copy.node, copy.reason, copy.group) = (state == .stopped ? nil : home, reason, "Shop")
            copy.copy = .init(clone: "Shop-clone", resource: name, home: home)
            return copy
        }
        view.resources = [
            copy("FS", 1, .started), copy("FS", 2, .started), copy("FS", 3, .stopped),
            copy("DB", 1, .started), copy("DB", 2, .failed, "exit code 1"), copy("DB", 3, .stopped),
        ]
        #expect(
            StatusText.text(view).contains(
                """
                Full list of resources:
                  Clone Set: Shop-clone [Shop]:
                    Started: [ controller1 ]
                    Stopped: [ controller3 ]
                    Resource group Shop:controller2:
                      FS:controller2 (process): Started controller2
                      DB:controller2 (process): FAILED controller2 - exit code 1

                """
            )
        )
    }
}
