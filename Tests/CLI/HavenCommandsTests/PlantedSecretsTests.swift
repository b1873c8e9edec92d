import ClusterModel
import LoadBalancerModel
import Primitives
import Testing

@testable import HavenCommands

/// Plants a secret in every kind of field that can hold one, and searches the outputs that may be shared.
struct PlantedSecretsTests {
    private static let file = #"""
        format: 2
        cluster: openstack
        resources:
          - name: db
            agent: ocf:heartbeat:Dummy
            parameters:
              passwd: Planted01
              options: --db=mysql://nova:Planted02@db/nova --password Planted03
          - name: api
            agent: process
            parameters:
              command: /bin/api --token Planted04 --secret Planted05 '--password=a Planted06'
              env.OS_PASSWORD: Planted07
              env.TRANSPORT: rabbit://a:Planted08@one,a:Planted08@two/
        stonith:
          - name: ipmi
            agent: fence_ipmilan
            parameters:
              ip: https://a:Planted09@bmc
            nodes: [controller2]
            secrets:
              password: "@/secret"
        listeners:
          - name: redis
            bind: 192.168.0.10:6379
            tcp-check: send AUTH\ Planted10\r\n; expect string +OK
          - name: web
            bind: 192.168.0.10:80
            mode: http
            cookie: S insert dynamic
            httpchk: POST /health?token=Planted11
            http-check: send hdr Authorization 'Basic Planted12' body '{"password":"Planted13"}'
            acl:
              - ok req.hdr(x-api-key) -m str Planted14
              - ok req.hdr(x-api-key) -m str Planted15
              - ok req.hdr(x-auth-token) -m found
              - ok url_reg token=.+
            http-request:
              - set-header Authorization "Bearer Planted16" if ok
              - set-header X-Auth-Token %[req.hdr(x-old)]
              - set-query token=Planted17 if { urlp(secret) Planted18 }
        node-checks:
          - {name: a, resources: api, command: /bin/ok --password Planted30}
          - {name: c, resources: api, command: /usr/bin/mysqladmin -pPlanted34 ping}
          - {name: d, resources: api, command: /usr/bin/redis-cli -p 6379 -a Planted35 ping}
          - {name: b, resources: api, http: "http://a:Planted31@localhost/?token=Planted32"}
        notify-scripts:
          - {name: n, resources: api, master: /bin/up --token=Planted33}
        userlists:
          - name: staff
            users:
              - name: ann
                insecure-password: "@/secret"
        alerts:
          - name: chat
            url: "@/url"
          - name: mail
            path: /bin/true
            options:
              relay: smtp://a:Planted19@relay
            recipients:
              - name: ops
                value: xmpp://a:Planted20@chat
                secrets:
                  token: "@/secret"
        """#

    private let cli = CommandLineHarness()

    init() throws {
        cli.files = ["c.yaml": Self.file, "/secret": "Planted21\n", "/url": "https://chat.test/Planted22\n"]
        let result = cli.run("apply -f c.yaml --force")
        try #require(result.code == 0, "\(result.errors)")
        #expect(!(result.output + result.errors).contains("Planted"))
        cli.configuration.listeners[1].cookie?.dynamicKey = Secret("Planted23")
    }

    @Test
    func `No output that may be shared has a secret`() {
        cli.files["new.yaml"] = Self.file.replacing("Planted", with: "PlantedAgain")
        cli.files["empty.yaml"] = "cluster: openstack\n"
        for line in [
            "config", "config --json", "config export", "config export --json --with-state", "config show new.yaml",
            "config diff current empty.yaml", "plan -f new.yaml --force", "plan -f empty.yaml --json --force",
        ] {
            let result = cli.run(line)
            #expect(result.output.contains("web") && !(result.output + result.errors).contains("Planted"), "\(line)")
        }
        let report = NodeReportPart(collectingWith: cli.session).files
        #expect(report["config.yaml"]?.contains("redis") == true)
        #expect(report.filter { $0.value.contains("Planted") }.isEmpty)
    }

    @Test
    func `An export applies without a change, and a new secret is a change`() {
        let before = cli.configuration
        let export = cli.run("config export").output
        #expect(["-m found", "token=.+", "%[req.hdr(x-old)]", "nova:****@db"].allSatisfy { export.contains($0) })
        cli.files["e.yaml"] = export
        #expect(cli.run("apply -f e.yaml --force").output == "nothing changes")
        cli.files["e.yaml"] = export.replacing("--token '****'", with: "--token new")
        #expect(cli.run("apply -f e.yaml --force").output == "~ resource api: secret command differs")
        #expect(cli.configuration.listeners == before.listeners && cli.configuration.alerts == before.alerts)
        #expect(cli.configuration.resources[0] == before.resources[0])
    }

    @Test(arguments: [
        ("@db/nova", "@other/nova", "resource db: options"), ("-m str ****", "-m found", "listener web: acl"),
    ])
    func `A mask that matches no stored text, or several, is refused`(old: String, new: String, location: String) {
        cli.files["e.yaml"] = cli.run("config export").output.replacing(old, with: new, maxReplacements: 1)
        let result = cli.run("apply -f e.yaml --force")
        #expect(result.code == 1 && result.errors.contains("\(location) has a masked secret"), "\(result.errors)")
    }
}
