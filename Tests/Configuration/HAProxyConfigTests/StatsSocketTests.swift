import HAProxyConfig
import ImportReport
import Testing

@Suite
struct StatsSocketTests {
    @Test
    func `Paths are carried over, with a warning where the rights differ`() {
        let imported = importFile(
            """
            global
                stats socket /run/haproxy/admin.sock mode 660 level admin expose-fd listeners
                stats socket unix@/var/lib/kolla/haproxy/haproxy.sock group kolla mode 660
                stats socket /run/watch.sock level user
                stats socket /run/watch.sock mode 666
                stats socket ipv4@127.0.0.1:9999 level admin
                stats socket /\(String(repeating: "x", count: 103))
                stats timeout 30s
            """
        )
        #expect(
            imported.statsSockets == [
                "/run/haproxy/admin.sock", "/var/lib/kolla/haproxy/haproxy.sock", "/run/watch.sock",
            ]
        )
        #expect(Set(imported.lines(.warning)) == [3, 4, 5], "\(imported.report)")
        #expect(imported.lines(.missing) == [6, 7] && imported.lines(.note) == [8], "\(imported.report)")
    }

    @Test
    func `A socket without a level gains rights, which is a warning`() {
        let imported = importFile("global\n    stats socket /run/h.sock mode 600")
        #expect(imported.lines(.warning) == [2] && imported.report.contains("its default level, operator,"))
    }
}
