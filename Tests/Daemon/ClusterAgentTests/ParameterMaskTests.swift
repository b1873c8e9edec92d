import ClusterModel
import Primitives
import Testing

@testable import ClusterAgent

@Suite
struct ParameterMaskTests {
    private static func configuration(_ parameters: [String: String]) -> ClusterConfiguration {
        var configuration = LoneLeader.configuration
        let agent = OCFSpecification(provider: "heartbeat", type: "Dummy", parameters: parameters)
        configuration.resources = [Resource(name: "app", kind: .ocf(agent))]
        return configuration
    }

    @Test(arguments: [
        (["device": "/dev/sdb1"], "Couldn't find device [/dev/sdb1].", "Couldn't find device [****]."),
        (["ip": "10.0.0.3", "port": "623"], "10.0.0.3:623 or 10.0.0.30:6230", "****:**** or 10.0.0.30:6230"),
        (["password": "hunter2"], "mysql -phunter2 failed", "mysql -p**** failed"),
        (["password": "ab"], "about ab", "about ****"),
        (["password": "ctl1"], "denied: ctl1", "denied: ****"),
        (["url": "amqp://nova:s3cr3tpw@broker"], "login s3cr3tpw refused", "login **** refused"),
        (["options": "--key=/etc/private/k"], "no directory private", "no directory ****"),
        (["a": "one two", "b": "two six"], "one two six!", "****!"),
        (["path": "a-very-long-value"], "Xa-very-long-valueX", "X****X"),
        (["user": "jürgen"], "«jürgen» unknown", "«****» unknown"),
        (["host": "ctl1", "n": "1", "force": "true", "e": ""], "true: 1 on ctl1", "true: 1 on ctl1"),
    ])
    func `Values are masked however an agent quotes them`(parameters: [String: String], text: String, masked: String) {
        #expect(ParameterMask(Self.configuration(parameters))(text) == masked)
    }

    @Test
    func `A value stays masked after it was changed`() {
        let first = ParameterMask(Self.configuration(["user": "former"]))
        #expect(ParameterMask(Self.configuration(["user": "present"]), after: first)("former present") == "**** ****")
    }

    @Test
    func `A name that contains a parameter stays whole, also after its resource is deleted`() {
        var configuration = Self.configuration(["ip": "10.0.0.30"])
        configuration.resources[0].name = "ip-10.0.0.30"
        let mask = ParameterMask(configuration)
        for mask in [mask, ParameterMask(LoneLeader.configuration, after: mask)] {
            #expect(mask("ip-10.0.0.30 failed: 10.0.0.30 is in use") == "ip-10.0.0.30 failed: **** is in use")
        }
    }
}
