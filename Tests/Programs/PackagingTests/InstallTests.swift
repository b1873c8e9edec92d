import Processes
import TestSupport
import Testing

/// Installs the debug programs, because a release build takes too long for a test.
@Suite
struct InstallTests {
    private static let install = "make -s -C \"$root\" install PROGRAMS=\"$programs\" DESTDIR=\"$PWD/stage\""

    @Test
    func `Everything goes below DESTDIR and PREFIX, and the unit follows`() throws {
        let result = try Checkout.run(
            """
            mkdir -p stage/opt/ha/etc/default
            echo mine >stage/opt/ha/etc/default/havend
            \(Self.install) PREFIX=/opt/ha
            cd stage
            find . ! -type d ! -path './opt/ha/*'
            cd opt/ha
            cat etc/default/havend
            grep -E '^(ExecStart|EnvironmentFile)=' lib/systemd/system/havend.service
            grep -E '^(ExecReload|EnvironmentFile)=' lib/systemd/system/haven-sync.service
            find -L bin sbin -type f -perm 755 | sort | xargs
            readlink sbin/fence_haven_redfish
            zcat share/man/man8/fence_haven_redfish.8.gz | grep -om1 'through the Redfish service'
            for file in lib/sysusers.d/haven.conf etc/logrotate.d/haven etc/firewalld/services/haven.xml \\
              share/bash-completion/completions/haven share/zsh/site-functions/_haven \\
              share/fish/vendor_completions.d/haven.fish share/doc/haven/README.md share/doc/haven/docs/guide/install.md \\
              share/doc/haven/examples/three-controllers.yaml share/man/man8/havend.8.gz \\
              lib/haven/drbd-fence-peer lib/haven/drbd-unfence-peer \\
              share/doc/haven/examples/ansible/roles/haven/tasks/main.yml; do
              [ -s $file ] || echo "missing: $file"
            done
            bash -n share/bash-completion/completions/haven
            # Debug programs load the Swift runtime from the toolchain, which a package must not do.
            if "$root/packaging/check-programs" . "$root" 2>../report; then echo accepted; fi
            grep -E '^(haven-guard (has|needs libswiftCore)|sbin/haven-guard)' ../report | cut -d' ' -f1-3
            """
        )
        #expect(result.isSuccess, "\(result.errors.text)")
        #expect(
            result.output.text.hasPrefix(
                """
                mine
                EnvironmentFile=-/opt/ha/etc/default/havend
                ExecStart=/opt/ha/sbin/havend $HAVEND_OPTIONS
                EnvironmentFile=-/opt/ha/etc/default/haven-sync
                ExecReload=/opt/ha/bin/haven lb sync $HAVEN_SYNC_OPTIONS $HAVEN_SYNC_PATHS
                bin/haven bin/havend sbin/fence_haven_ipmi sbin/fence_haven_redfish sbin/haven sbin/haven-guard \
                sbin/haven-proxy sbin/havend
                fence_haven_ipmi
                through the Redfish service
                haven-guard has a
                haven-guard needs libswiftCore.so,

                """
            ),
            "\(result.output.text)"
        )
    }

    @Test
    func `The fence agent selects its protocol by its name or the name that a link leads to`() throws {
        let result = try Checkout.run(
            """
            ln -s "$programs/fence_haven_ipmi" fence_haven_ipmi
            ln -s fence_haven_ipmi fence_haven_redfish
            ln -s fence_haven_redfish fence_link
            cp fence_haven_ipmi fence_copy
            for name in fence_haven_ipmi fence_haven_redfish fence_link fence_copy; do
              ./$name -o metadata >metadata || echo "exit $?"
              sed -n 's/.*<resource-agent name="\\([a-z_]*\\)".*/\\1/p' metadata
            done
            """
        )
        #expect(result.output.text == "fence_haven_ipmi\nfence_haven_redfish\nfence_haven_redfish\nexit 1\n")
        #expect(result.errors.text.hasSuffix("call it as fence_haven_ipmi or fence_haven_redfish\n"))
    }

    @Test
    func `The lab is installed apart, and haven lab runs it or says how to get it`() throws {
        let result = try Checkout.run(
            """
            \(Self.install) PREFIX=/opt/ha
            find stage -name '*lab*' ! -path '*/share/doc/haven/*'
            stage/opt/ha/sbin/haven lab status 2>&1 | sed "s|$PWD||"
            find stage ! -type d | sort >product
            make -s -C "$root" install-lab PROGRAMS="$programs" DESTDIR="$PWD/stage" PREFIX=/opt/ha
            find stage -newer product ! -type d | sort | comm -12 - product
            stage/opt/ha/sbin/haven lab up --help | grep -o 'USAGE: haven-lab up'
            stage/opt/ha/bin/haven help lab up | grep -o 'USAGE: haven-lab up'
            stage/opt/ha/bin/haven lab up --no-such-option 2>/dev/null || echo "exit $?"
            ls stage/opt/ha/lib/haven/fence-agents
            """
        )
        #expect(result.isSuccess, "\(result.errors.text)")
        #expect(
            result.output.text == """
                Error: /stage/opt/ha/bin/haven-lab is not installed; install the package haven-lab, or run make \
                install-lab in the sources
                USAGE: haven-lab up
                USAGE: haven-lab up
                exit 2
                fence_lab_pdu

                """
        )
    }

    @Test
    func `A file that names the checkout, or links out of the package, fails the check`() throws {
        let result = try Checkout.run(
            """
            mkdir bin sbin
            cp /bin/true bin
            cp /bin/true sbin
            printf 'at\\000/haven/Sources/X.swift' >bad
            echo /var/lib/haven/state.db >good
            ln -s /bin/true link
            "$root/packaging/check-programs" . /haven
            """
        )
        #expect(result.exit == .exited(code: 1))
        #expect(result.errors.text.hasSuffix("bad names /haven\nlink links to something outside the package\n"))
        #expect(!result.errors.text.contains("good"))
    }

    /// The debug agent has planted bugs; the guard links none of the cores.
    @Test
    func `A program with planted bugs fails the check, even when it is stripped`() throws {
        let result = try Checkout.run(
            """
            mkdir bin sbin
            objcopy --strip-all "$programs/haven-guard" bin/haven-guard
            objcopy --strip-all "$programs/havend" sbin/havend
            "$root/packaging/check-programs" .
            """
        )
        #expect(result.exit == .exited(code: 1))
        #expect(result.errors.text.contains("havend contains planted bugs"))
        #expect(!result.errors.text.contains("haven-guard contains planted bugs"))
    }

    /// The commands are found by reading `--help`, not from the description that the pages are made of.
    @Test
    func `The manual pages cover every command and option`() throws {
        let result = try Checkout.run(
            #"""
            "$programs/haven" --experimental-dump-help | "$programs/manpages" tree 1 1.0 .
            walk() {
              help=$("$programs/haven" "$@" --help)
              page=$(sed 's/\\-/-/g' "haven${1:+-$1}.1")
              for word in "\\fBhaven${1:+ $*}\\fR" \
                $(echo "$help" | sed -n '/^OPTIONS:/,/^$/p' | grep -oE '^  (-., )?--[a-z0-9-]+' | grep -oE -e '--.*'); do
                case $word in --help | --version) continue ;; esac
                case $page in *"$word"*) ;; *) echo "missing in the page of $*: $word" >&2 ;; esac
              done
              echo "haven $*"
              for command in $(echo "$help" | sed -n '/^SUBCOMMANDS:/,/^$/s/^  \([a-z][a-z0-9-]*\).*/\1/p'); do
                # The lab is a program with pages of its own.
                [ "$command" = lab ] || (walk "$@" "$command")
              done
            }
            walk
            """#
        )
        #expect(result.isSuccess)
        #expect(result.errors.text == "")
        let commands = result.output.text.split(separator: "\n")
        #expect(commands.contains("haven lb listener create"))
        #expect(commands.count > 100)
    }
}
