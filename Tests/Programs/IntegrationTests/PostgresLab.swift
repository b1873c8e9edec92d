import Foundation
import Lab
import Processes
import TestSupport
import Testing

/// PostgreSQL with synchronous replication on the hosts of a lab, set up as docs/guide/postgresql.md says.
struct PostgresLab {
    static let address = TestCluster.virtualAddress
    static let programs = (try? FileManager.default.contentsOfDirectory(atPath: "/usr/lib/postgresql"))?.max()
        .map { "/usr/lib/postgresql/\($0)/bin" }

    let cluster: TestCluster
    let bin: String

    private let configure = """
        sed -i 's/^hosts:.*/hosts: files/' /etc/nsswitch.conf
        printf '#!/bin/sh\\ninstall -d -o postgres /run/postgresql\\n' >/etc/haven/boot.d/postgres
        chmod 755 /etc/haven/boot.d/postgres && /etc/haven/boot.d/postgres
        install -d -o postgres /etc/paf && install -d -m 700 -o postgres /var/lib/paf
        cat >/etc/paf/postgresql.conf <<END
        data_directory = '/var/lib/paf'
        shared_buffers = 16MB
        fsync = off
        wal_retrieve_retry_interval = 1s
        END
        printf 'local all all peer\\n' >/etc/paf/pg_hba.conf
        : >/etc/paf/pg_ident.conf
        chmod 644 /etc/paf/*

        """

    /// The guide's block of commands that contains a text, with the lab's names, paths and addresses.
    func commands(with text: String) throws -> String {
        let replacements = [
            ("/usr/lib/postgresql/15/bin", bin), ("/etc/postgresql/15/main", "/etc/paf"),
            ("/var/lib/postgresql/15/main", "/var/lib/paf"), ("192.168.0.70", Self.address),
            ("192.168.0.0", "10.99.0.0"), ("controller", "ctl"),
        ]
        return try GuidePage(name: "postgresql", replacements: replacements).commands(with: text)
    }

    /// Creates the database on ctl1, copies it to the others, and leaves all stopped.
    func install() throws {
        for host in cluster.lab.hosts { try TestCluster.shell(host, configure + commands(with: "pg_hba.conf")) }
        try asPostgres("ctl1", "\(bin)/initdb -N -D /var/lib/paf && \(bin)/pg_ctl -D /etc/paf -l /dev/null -w start")
        try asPostgres("ctl1", commands(with: "ALTER ROLE"))
        try asPostgres("ctl1", "psql -c 'SET synchronous_commit = local' -c 'CREATE TABLE t (n int)'")
        for host in ["ctl2", "ctl3"] { try asPostgres(host, commands(with: "pg_basebackup")) }
        try asPostgres("ctl1", "\(bin)/pg_ctl -D /etc/paf -w stop")
    }

    /// Starts a client that writes through the address, and one that looks for two primaries.
    func startClients() throws {
        let script = """
            export PGCONNECT_TIMEOUT=2 PGUSER=postgres PGPASSWORD=SECRET
            primary() { [ "$(timeout 5 psql -h "$1" -Atc 'SELECT pg_is_in_recovery()')" = f ]; }
            : >/run/acknowledged; : >/run/two-primaries
            n=0; while sleep 0.1; do
              n=$((n + 1))
              # A commit that is cancelled while it waits for a standby ends with a warning.
              if said=$(timeout 10 psql -h \(Self.address) -c "INSERT INTO t VALUES ($n)" 2>&1) && [ "$said" = 'INSERT 0 1' ]
              then echo $n >>/run/acknowledged; fi
            done >/dev/null 2>&1 &
            while sleep 0.2; do
              first=
              for host in ctl1 ctl2 ctl3; do
                primary $host || continue
                # Asked again, because the role may have moved between the two questions.
                if [ -n "$first" ] && primary $first; then echo $first $host >>/run/two-primaries; fi
                first=$host
              done
            done >/dev/null 2>&1 &
            """
        try TestCluster.shell(cluster.lab.client, script)
    }

    /// Waits for a further acknowledged write, and then checks all of them.
    func expectWritesKept() throws {
        let before = try acknowledged().count
        try cluster.wait("a write is acknowledged", within: .seconds(120)) { try acknowledged().count > before + 2 }
        let wanted = try acknowledged()
        let stored = Set(try query("SELECT n FROM t"))
        #expect(wanted.filter { !stored.contains($0) } == [])
        #expect(try TestCluster.shell(cluster.lab.client, "cat /run/two-primaries") == "")
    }

    /// The standbys that stream from the address.
    func standbys() throws -> [Substring] {
        try query("SELECT application_name FROM pg_stat_replication WHERE state = 'streaming' ORDER BY 1")
    }

    private func acknowledged() throws -> [Substring] {
        try TestCluster.shell(cluster.lab.client, "cat /run/acknowledged").split(separator: "\n")
    }

    private func query(_ text: String) throws -> [Substring] {
        let client = ["env", "PGPASSWORD=SECRET", "PGCONNECT_TIMEOUT=5", "psql", "-U", "postgres", "-h", Self.address]
        return try cluster.lab.client.run(client + ["-Atc", text]).output.text.split(separator: "\n")
    }

    private func asPostgres(_ host: String, _ script: String) throws {
        try cluster.shell(
            host,
            "HOME=~postgres setpriv --reuid postgres --regid postgres --init-groups sh -e",
            input: script
        )
    }
}
