import AdminAPI
import FoundationEssentials
import Lab
import Processes
import TestSupport
import Testing

extension IntegrationTests {
    /// `cluster-configs/ansible`, run from the lab's client against hosts without Haven's package.
    @Suite(
        .serialized,
        .enabled(if: ProcessInfo.processInfo.environment["HAVEN_LONG_TESTS"] != nil, "runs with make test-long"),
        LabScope(name: "itansible", hosts: LabSpecification.defaultHosts, isSetUp: false, hasSystemd: true)
    )
    struct PlaybookTests {
        private static let directory = "/var/cache/playbook"
        private static let hosts = LabSpecification.defaultHosts

        @Test
        func `The playbook builds the cluster, and changes nothing on its second run or with --check`() throws {
            let cluster = try TestCluster.current()
            for host in Self.hosts { try cluster.shell(host, Self.privateUsr) }
            try client(cluster, Self.preparation)

            #expect(try play(cluster, "--check").changes.allSatisfy { $0 > 0 })
            try cluster.shell("ctl1", "! dpkg -s haven && [ ! -e /var/lib/haven/identity.json ]")

            #expect(try play(cluster).changes.allSatisfy { $0 > 0 })
            try cluster.waitUntil("the cluster runs", on: "ctl3") { $0.online.count == 3 && $0.place(of: "App") != nil }
            try cluster.wait("the address answers") { try cluster.fetch("http://10.99.0.30:9000/") != nil }
            let program = try cluster.shell("ctl2", "readlink /proc/$(systemctl show --value -p MainPID havend)/exe")
            #expect(program == "/usr/sbin/havend\n")

            // An operator's standby is no difference from the file.
            try cluster.haven("ctl1", "node", "standby", "ctl2")
            let log = try cluster.haven("ctl1", "config", "log")
            #expect(try play(cluster).changes == [0, 0, 0])

            try client(cluster, "sed -i 's/http.server 9000/http.server 9001/' cluster.yaml")
            let check = try play(cluster, "--check")
            #expect(check.changes.reduce(0, +) == 1 && check.output.contains("9001"), "\(check.output)")
            #expect(try cluster.haven("ctl1", "config", "log") == log)

            // The first host has lost its disk: it must join again, and not found another cluster.
            try cluster.haven("ctl1", "cluster", "destroy")
            _ = try play(cluster)
            try cluster.wait("the change is applied") { try cluster.fetch("http://10.99.0.30:9001/") != nil }
            #expect(try cluster.haven("ctl1", "config").contains("(standby)"))
        }

        /// The number of changed tasks of each host.
        private func play(_ cluster: TestCluster, _ flags: String = "") throws -> (changes: [Int], output: String) {
            let output = try client(
                cluster,
                """
                export LC_ALL=C.UTF-8 HOME=$PWD ANSIBLE_REMOTE_TMP=/run/ansible ANSIBLE_PIPELINING=1
                ansible-playbook -i inventory.yml "\(Checkout.root)/cluster-configs/ansible/haven.yml" \(flags) 2>&1 | cat
                """
            )
            let recap = output.matches(of: /changed=(\d+) +unreachable=0 +failed=0/).compactMap { Int($0.1) }
            try #require(recap.count == 3, "\(output)\(cluster.logs())")
            return (recap, output)
        }

        @discardableResult
        private func client(_ cluster: TestCluster, _ script: String) throws -> String {
            let words = ["sh", "-euc", "[ ! -d \(Self.directory) ] || cd \(Self.directory)\n\(script)"]
            let result = try cluster.lab.client.run(words, timeout: .seconds(900))
            try #require(result.isSuccess, "\(result.output.text)\(result.errors.text)")
            return result.output.text
        }

        /// The package needs a writable /usr.
        private static let privateUsr = """
            mount -t tmpfs -o mode=755 tmpfs /var/cache
            cd /var/cache
            mkdir -p upper work usr apt/archives/partial
            mount -t overlay overlay -o lowerdir=/usr,upperdir=/var/cache/upper,workdir=/var/cache/work usr
            # These hide this machine's units from the host's systemd.
            for point in $(findmnt -rno TARGET | grep '^/usr/.*/systemd/' | sort -u); do
              mount --bind $point /var/cache$point
            done
            mount --rbind usr /usr
            : >/usr/.haven-lab
            [ -e upper/.haven-lab ]
            """

        /// `packaging/package` refuses debug programs, so this packs the same files and scripts itself.
        private static let preparation = """
            for host in \(hosts.joined(separator: " ")); do ssh $host test -e /usr/.haven-lab; done
            mount -t tmpfs -o mode=755 tmpfs /var/cache
            mkdir \(directory)
            cd \(directory)
            root='\(Checkout.root)'
            "$root/packaging/stage" '\(BuiltPrograms.directory)' tree
            DESTDIR=$PWD/package PREFIX=/usr SYSCONFDIR=/etc tree/install
            mkdir package/DEBIAN
            for name in postinst prerm postrm; do install -m 755 "$root/packaging/debian/$name" package/DEBIAN; done
            sed -e "s/@VERSION@/0.1.0/; s/@ARCHITECTURE@/$(dpkg --print-architecture)/; s/@LIBRARIES@/libc6/" \\
              -e 's/@MAINTAINER@/Test <test@haven.invalid>/; s/@SIZE@/1/' \\
              "$root/packaging/debian/haven.control" >package/DEBIAN/control
            dpkg-deb --root-owner-group -Znone --build package haven.deb
            rm -r tree package
            sed 's|/etc/haven-lab/ctl1|/etc/haven/secrets/ctl1|' "$root/cluster-configs/lab.yaml" >cluster.yaml
            cat >inventory.yml <<END
            haven:
              hosts:
                ctl1: {haven_node: ctl1=10.99.1.11}
                ctl2: {haven_node: ctl2=10.99.1.12}
                ctl3: {haven_node: ctl3=10.99.1.13}
              vars:
                ansible_python_interpreter: /usr/bin/python3
                ansible_user: root
                ansible_become: false
                ansible_ssh_transfer_method: piped
                haven_cluster_name: openstack
                haven_package: $PWD/haven.deb
                haven_cluster_file: $PWD/cluster.yaml
                haven_files:
                  /etc/haven/secrets/ctl1.password: "{{ lookup('file', '/etc/haven-lab/ctl1.password') }}"
            END
            """
    }
}
