import CLinux
import Processes
import TestSupport
import Testing

/// Runs `make release-check` in a repository whose targets are stand-ins.
@Suite(.enabled(if: geteuid() == 0, "needs root"))
struct ReleaseCheckTests {
    /// A target records its call, and then runs the script of its name in `.build-scripts` if there is one.
    private static let repository = #"""
        mkdir -p .ci .build-scripts Tests/Tools/FuzzingTests/Corpus/one Tests/Tools/FuzzingTests/Corpus/two
        cp -r "$root"/.ci/release* .ci
        cp "$root/.gitignore" .
        printf '%s\n' 'include .ci/release.mk' '.DEFAULT:' \
          '	@echo $@ $(PARSER) $(STEPS) $(MINUTES) >>.build-scripts/calls' \
          '	@[ ! -e .build-scripts/$@ ] || . .build-scripts/$@' >Makefile
        mkdir Tests/RPM packaging docs
        cp "$root/packaging/version" packaging
        echo 1.2.0 >packaging/version.txt
        printf '%s\n' before '<!-- make release-table -->' '<!-- end -->' between '<!-- end -->' >docs/benchmarks.md
        for stub in .ci/system-packages Tests/RPM/run; do ln -s /bin/true $stub; done
        commit() { git add . && git -c user.name=test -c user.email=test@example.org commit -qm "$1"; }
        git init -q
        commit first
        script() { echo "$2" >".build-scripts/$1"; }
        check() { : >.build-scripts/calls; make -s release-check "$@" >.build-scripts/output || echo unsuccessful; }
        calls() { xargs <.build-scripts/calls; }
        rows() { grep -E "^($1) " .build-scripts/output | sed -E 's/ +[0-9]+:[0-9]{2}//; s/  +/, /g'; }

        """#

    private func output(_ script: String) throws -> String {
        let result = try Checkout.run(Self.repository + script)
        #expect(result.isSuccess, "\(result.errors.text)")
        return result.output.text
    }

    @Test
    func `It goes on after a failure, and passes only what has run completely`() throws {
        let text = try output(
            """
            script model 'echo a rule is broken; exit 2'
            script test-long 'echo 7 passed, 0 failed, 2 skipped'
            script chaos 'echo 7 passed, 0 failed, 0 skipped'
            script fuzz '[ $PARSER = two ]'
            script sync-lab 'echo no stock files; exit 2'
            script endure 'echo two owners; exit 1'
            script bench-lb 'echo too slow; exit 1'
            script bench-scrape 'echo no answer; exit 2'
            check
            rows 'model|test-long|chaos|fuzz|sync-lab|endure|bench-lb|bench-scrape|bench-placement'
            grep -c '^fuzz' .build-scripts/calls
            grep broken .build-release-check/model.log
            tail -n 1 .build-scripts/output | { read -r passed _ all _; echo $((all - passed)); }
            """
        )
        #expect(
            text == """
                unsuccessful
                model, FAILED, a rule is broken
                test-long, incomplete, skipped tests: 2
                chaos, passed
                fuzz, FAILED, PARSER=one
                sync-lab, could not run, no stock files
                endure, FAILED, two owners
                bench-lb, goal missed, too slow
                bench-scrape, FAILED, no answer
                bench-placement, passed
                2
                a rule is broken
                7

                """
        )
    }

    @Test
    func `A soak misses a goal only if nothing but the idle cost is wrong`() throws {
        let text = try output(
            #"""
            idle='VERDICT: NOT GOOD\n  ctl1: the idle proxy uses 21 MB\n'
            script soak "printf '${idle}removed\n'; exit 1"
            check STEPS=soak
            rows soak
            script soak "printf '$idle  normal priority: ctl2 lost its lease once\n'; exit 1"
            check STEPS=soak
            rows soak
            """#
        )
        #expect(
            text == """
                unsuccessful
                soak, goal missed, ctl1: the idle proxy uses 21 MB
                unsuccessful
                soak, FAILED, normal priority: ctl2 lost its lease once

                """
        )
    }

    @Test
    func `A selection reaches no step, and other settings reach all and are shown`() throws {
        let text = try output(
            """
            check STEPS=vm-lab,endure MINUTES=5
            calls
            rows 'model|endure'
            check STEPS=modle
            calls
            """
        )
        #expect(text == "vm-lab 5 endure 5\nmodel, not run\nendure, passed, MINUTES=5\nunsuccessful\n\n")
    }

    @Test
    func `A resumed run trusts only passes with the same sources and settings`() throws {
        let text = try output(
            """
            script asan 'exit 1'
            check STEPS=model,asan
            script asan true
            check STEPS=model,asan RESUME=1 && calls
            check STEPS=model RESUME=1 MINUTES=5 && calls
            for file in .gitignore new new; do
              echo '# changed' >>$file
              check STEPS=model RESUME=1 && calls
            done
            rows asan | cut -d: -f1
            """
        )
        #expect(text == "unsuccessful\nasan\nmodel 5\nmodel\nmodel\nmodel\nasan, not run, with other sources\n")
    }

    @Test
    func `An interrupted lab may clean up after make has ended`() throws {
        let text = try output(
            #"""
            cat >.build-scripts/lab.sh <<'END'
            trap 'while kill -0 $make; do :; done; echo removed >.build-scripts/state; exit' TERM
            kill $(cat .build-scripts/pid)
            while :; do :; done
            END
            script model 'make=$PPID sh .build-scripts/lab.sh; :'
            sh -c 'echo $$ >.build-scripts/pid; exec .ci/release-check model' >.build-scripts/output || echo "exit $?"
            cat .build-scripts/state
            """#
        )
        #expect(text == "exit 130\nremoved\n")
    }

    @Test
    func `A step that hangs fails, and an interrupted run forgets earlier passes`() throws {
        let text = try output(
            """
            check STEPS=model,asan
            script model 'exec tail -f /dev/null'
            .ci/release-check --timeout 1 model >.build-scripts/output || echo "exit $?"
            rows 'model|asan'
            script model 'kill $(cat .build-scripts/pid); exec tail -f /dev/null'
            sh -c 'echo $$ >.build-scripts/pid; exec .ci/release-check model asan' >.build-scripts/output || echo "exit $?"
            rows 'model|asan'
            """
        )
        #expect(text == "exit 1\nmodel, FAILED, timed out\nasan, passed\nexit 130\nmodel, not run\nasan, not run\n")
    }

    @Test
    func `The manual keeps each step's latest result with its version, and none of uncommitted sources`() throws {
        let text = try output(
            #"""
            page() { grep -E '^[a-z]|`(model|asan|tsan)`' docs/benchmarks.md | sed -E 's/[0-9]+:[0-9]{2}/T/'; }
            script asan 'echo "a | <b>"; exit 1'
            check STEPS=model,asan
            make -s release-table >/dev/null && page
            commit second
            rm -r .build-release-check
            script asan true
            check STEPS=asan
            make -s release-table >/dev/null && page
            check STEPS=tsan
            make -s release-table 2>&1 | head -n 1
            """#
        )
        #expect(
            text == #"""
                unsuccessful
                before
                | `model` | passed | 1.2.0 | T | |
                | `asan` | FAILED | 1.2.0 | T | a \| \<b\> |
                | `tsan` | not run | | | |
                between
                before
                | `model` | passed | 1.2.0 | T | |
                | `asan` | passed | 1.2.0.1 | T | |
                | `tsan` | not run | | | |
                between
                release-check: tsan ran with changes that are not committed; commit them and run it again

                """#
        )
    }

    @Test
    func `Every step is a target of the real Makefile`() throws {
        let text = try output(
            """
            check
            for target in $(cut -d' ' -f1 .build-scripts/calls); do
              cat "$root/Makefile" "$root"/packaging/*.mk | grep -qE "^([a-z -]+ )?$target( [a-z -]+)?:" || echo $target
            done
            """
        )
        #expect(text == "")
    }
}
