import ClusterModel
import Primitives
import Testing

@testable import HavenCommands

struct RedactorTests {
    @Test(arguments: [
        ("db password=hunter2 user=nova", "db password=**** user=nova"),
        ("MYSQL_PWD='two words' next", "MYSQL_PWD='****' next"),
        ("      replication_passwd: two words", "      replication_passwd: ****"),
        (#"  auth_token: "a \" b" # note"#, #"  auth_token: "****" # note"#),
        (#"  "api-key" : "abc","#, #"  "api-key" : "****","#),
        (#""reason" : "bad password=\"a b\" given","#, #""reason" : "bad password=\"****\" given","#),
        ("run --os-password abc --verbose", "run --os-password **** --verbose"),
        ("mysql://nova:ab/cd@db/nova", "mysql://nova:****@db/nova"),
        ("mysql+pymysql://nova:p@ss@db/nova", "mysql+pymysql://nova:****@db/nova"),
        ("GET /v3?token=abc&page=2", "GET /v3?token=****&page=2"),
        ("sent Bearer eyJhbGci.x again", "sent Bearer **** again"),
        (#"  - "set-header X-Auth-Token abc if local""#, #"  - "set-header X-Auth-Token ****""#),
        ("- ok req.hdr(authorization) -m str abc def", "- ok req.hdr(authorization)****"),
        ("password=", "password="),
        ("/usr/bin/mysqladmin -uroot -pab.c! ping | grep -pa", "/usr/bin/mysqladmin -uroot -p**** ping | grep -pa"),
        ("redis-cli -p 6379 -a 'a b' ping", "redis-cli -p 6379 -a '****' ping"),
    ])
    func `A secret is found by the name in front of it`(text: String, expected: String) {
        #expect(NodeReportPart.redactor(for: nil).redact("é\n\(text)\nend") == "é\n\(expected)\nend")
    }

    @Test(arguments: [
        "mysql -p nova", "mysql -p$PASSWORD", "cookie: SERVERID insert indirect", "password_file: /etc/haven/bmc",
        #""token" : 7,"#,
        "http://10.0.0.1:5000/v3 admin@example.org", "haven cluster token ctl2", "set-header X-Forwarded-Proto https",
    ])
    func `Other text stays as it is`(text: String) {
        #expect(NodeReportPart.redactor(for: nil).redact(text) == text)
    }

    @Test
    func `A resource's secret is found by its value anywhere`() {
        var configuration = ClusterConfiguration(name: "c", nodes: [])
        let parameters = ["check_passwd": "correct horse", "use_password": "true", "user": "clustercheck"]
        var process = ProcessSpecification(command: ["/bin/api", "--secret", "battery", "--token=stapled"])
        process.environment = ["OS_PASSWORD": #"tr0ub"4dor"#]
        configuration.resources = [
            Resource(
                name: "db",
                kind: .ocf(OCFSpecification(provider: "heartbeat", type: "galera", parameters: parameters))
            ),
            Resource(name: "api", kind: .process(process)),
        ]
        let text = #"clustercheck/correct horse is true; ["battery", "stapled"] tr0ub"4dor tr0ub\"4dor"#
        #expect(
            NodeReportPart.redactor(for: configuration).redact(text)
                == #"clustercheck/**** is true; ["****", "****"] **** ****"#
        )
    }
}
