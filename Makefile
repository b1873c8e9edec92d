# Targets for developers, and for operators who try Haven. Needs Swift 6.3 (SWIFT=/path/to/swift selects a toolchain).
# .ci/system-packages checks the other dependencies, and installs them when make runs as root.
CONFIGURATION ?= release
# Whether `make lab` was given no build to run.
IS_FIRST_TOUR := $(if $(HAVEN_BIN),,$(filter file,$(origin CONFIGURATION)))
SOURCES := Sources Tests packaging/StampVersion Package.swift

.PHONY: build lab test asan tsan chaos fuzz simulate planted-bugs partitions soak bench bench-lb bench-instructions bench-changes bench-heartbeat bench-detection bench-placement
.PHONY: oracle format lint lint-new clean toolchain build-dependencies ground test-long upgrade-test vm-lab openstack-lab
.DEFAULT_GOAL := build

# Not simply `swift`: on OpenStack nodes that is the object storage client.
override SWIFT := $(or $(shell SWIFT='$(SWIFT)' .ci/find-swift 2>/dev/null),$(SWIFT))
export SWIFT

# Printed while this file is read, so before anything is installed or built. The times are for two cores.
ifeq ($(MAKECMDGOALS)$(HAVEN_BIN),lab)
$(info make lab installs missing Debian packages, builds Haven, and injects faults into a cluster in network namespaces.)
$(info The first build takes $(if $(filter release,$(if $(IS_FIRST_TOUR),,$(CONFIGURATION))),11 to 22,3 to 6) minutes, and the tour 3.)
else ifeq ($(MAKECMDGOALS)$(FILTER),test)
$(info make test installs missing Debian packages, builds Haven and its tests, and runs them.)
$(info The first build takes 15 to 30 minutes, and the tests 20 to 40. FILTER=regex selects tests.)
endif

toolchain:
	@.ci/find-swift >/dev/null

# Build dependencies.
build-dependencies: toolchain
	@.ci/system-packages build

# Dependencies of the tests and the benchmarks.
ground: toolchain
	@.ci/system-packages build test

# Builds the programs that are shipped, into BUILT.
ifeq ($(CONFIGURATION),release)
BUILT = $(abspath $(PACKAGE_BUILD)/release)
build: programs
else
BUILT = $(CURDIR)/.build/$(CONFIGURATION)
build: build-dependencies
	$(SWIFT) build -c $(CONFIGURATION)
endif

# make package, make install
include packaging/package.mk
include .ci/release.mk

# Rolling upgrade of a three-node lab cluster from each release to the working tree, under client load. Needs root.
upgrade-test: ground
	Tests/Upgrade/run

# Sends the same scripts to the last releases and to the working tree, and undoes their takeovers; fails if a script
# breaks. Needs root. SCRIPTS=A..+N selects them, and JOBS=n sets the number of labs. See
# docs/internals/former-releases.md.
.PHONY: promises
promises: FORMER = f804b3f4 ae9454c6
promises: ground
	@.ci/system-packages takeover
	CONFIGURATION=$(CONFIGURATION) Tests/Upgrade/build $(FORMER)
	HAVEN_BIN=.build-upgrade/new Tests/Promises/run $(if $(JOBS),--jobs $(JOBS)) $(or $(SCRIPTS),1001..+100)
	Tests/Promises/takeover .build-upgrade/new $(FORMER:%=.build-upgrade/%-$(CONFIGURATION))

# Installs the package on three QEMU guests with Debian's kernel and systemd, and tests a cluster there. Needs root.
vm-lab: package
	@.ci/system-packages vm
	Tests/VMLab/run

# Keystone, Horizon, Galera and RabbitMQ on three lab hosts: planned maintenance must not fail a token request. Needs
# root. STEPS="standby:ctl1 stop" selects steps, KEEP=1 leaves the lab running.
openstack-lab: ground build
	@.ci/system-packages openstack
	HAVEN_BIN="$(BUILT)" Tests/OpenStack/run $(STEPS)

# Takes over a Pacemaker site and a keepalived site under load, and gives them back. Needs root. SITES=keepalived and
# ROUNDS=plain select parts, HAVEN_BIN=directory tests those programs without a build. See docs/internals/takeover.md.
.PHONY: takeover-lab
takeover-lab: ground $(if $(HAVEN_BIN),,build)
	@.ci/system-packages takeover
	PATH="$(or $(HAVEN_BIN),$(BUILT)):$$PATH" Tests/Takeover/run $(SITES)

# PostgreSQL, Redis and Galera through crashes and power cuts: Haven must keep every write that Pacemaker keeps. Needs
# root. SITES=paf and EVENTS=crash select parts, HAVEN_BIN=directory tests those programs without a build. See
# docs/internals/database-lab.md.
.PHONY: database-lab
database-lab: ground $(if $(HAVEN_BIN),,build)
	@.ci/system-packages takeover databases
	PATH="$(or $(HAVEN_BIN),$(BUILT)):$$PATH" Tests/Takeover/databases/run

# Runs the same faults under keepalived, HAProxy or Pacemaker and under Haven; fails if Haven does worse. Needs root.
# SITES=pair and EVENTS=power select cells, SEED=n draws a sample, HAVEN_BIN=directory tests those programs without a
# build. See docs/internals/drill.md.
.PHONY: drill drill-prove
drill drill-prove: ground $(if $(HAVEN_BIN),,build)
	@.ci/system-packages takeover drill
	HAVEN_BIN="$(or $(HAVEN_BIN),$(BUILT))" Tests/Takeover/run-drill $(if $(filter drill-prove,$@),--prove) \
	  --sites '$(SITES)' --events '$(EVENTS)' $(if $(SEED),--seed $(SEED)) $(if $(JOBS),--jobs $(JOBS)) \
	  $(if $(RESULTS),--results '$(RESULTS)') $(if $(BASELINE),--baseline '$(BASELINE)') $(if $(RECORD),--record)

# Compares the forecast for a standby with a real failover, for common resource agents and defects. Needs root; the same
# command resumes. Takes SITES, EVENTS, JOBS, RESULTS and HAVEN_BIN. See docs/internals/drill.md.
.PHONY: drill-standby
drill-standby: ground $(if $(HAVEN_BIN),,build)
	@.ci/system-packages takeover standby
	HAVEN_BIN="$(or $(HAVEN_BIN),$(BUILT))" Tests/Takeover/run-drill --standby --sites '$(SITES)' --events '$(EVENTS)' \
	  $(if $(JOBS),--jobs $(JOBS)) $(if $(RESULTS),--results '$(RESULTS)')

# Measures eight everyday events under keepalived, Pacemaker and Haven, and writes the tables in README.md and
# docs/benchmarks.md. Needs root and an idle host; the same command resumes. RECORD=1 measures the old stacks again too.
# Takes HAVEN_BIN.
.PHONY: comparison
comparison: ground $(if $(HAVEN_BIN),,build)
	@.ci/system-packages takeover drill
	HAVEN_BIN="$(or $(HAVEN_BIN),$(BUILT))" Tests/Takeover/run-drill --compare --jobs $(or $(JOBS),1) $(if $(RECORD),--record)

# Compares what resource and fence agents inherit under Pacemaker and under Haven. Needs root; takes HAVEN_BIN too.
.PHONY: agent-environment
agent-environment: ground $(if $(HAVEN_BIN),,build)
	@.ci/system-packages takeover
	PATH="$(or $(HAVEN_BIN),$(BUILT)):$$PATH" Tests/Takeover/environment/run

# Compares which state of a node outlasts a restart and a power cut. Needs root; takes HAVEN_BIN too.
.PHONY: state-lifetimes
state-lifetimes: ground $(if $(HAVEN_BIN),,build)
	@.ci/system-packages takeover
	PATH="$(or $(HAVEN_BIN),$(BUILT)):$$PATH" Tests/Takeover/lifetimes

# Syncs a haproxy.cfg of our own (edge), OpenStack-Ansible's and kolla-ansible's to a lab cluster, changes it, renews a
# certificate and drains servers with Ansible, under load. Needs root. SITES=kolla selects one, HAVEN_BIN=directory
# tests those programs without a build.
.PHONY: sync-lab
sync-lab: ground $(if $(HAVEN_BIN),,build)
	@.ci/system-packages deployment
	PATH="$(or $(HAVEN_BIN),$(BUILT)):$$PATH" Tests/Deployment/run $(SITES)

# The image on three lab hosts: by itself under Podman and Docker, and as the load balancer of kolla-ansible. Needs root.
# IMAGE=archive with HAVEN_BIN=directory tests those without a build.
.PHONY: container-lab kolla-lab
container-lab kolla-lab: ground $(if $(IMAGE),,image)
	@.ci/system-packages sites
	PATH="$(or $(HAVEN_BIN),$(BUILT)):$$PATH" Tests/Sites/$(@:-lab=) $(or $(IMAGE),$(CURDIR)/dist/haven-image_*.tar)

# A cloned virtual IP that FRR announces with BFD: withdrawals, a power-off and the gain in capacity. Needs root; takes
# HAVEN_BIN too.
.PHONY: ecmp-lab
ecmp-lab: ground $(if $(HAVEN_BIN),,build)
	@.ci/system-packages sites
	PATH="$(or $(HAVEN_BIN),$(BUILT)):$$PATH" Tests/Sites/ecmp

# DRBD with NFS in two emulated guests. Needs root. EVENT=primary|secondary|stale selects the fault.
.PHONY: storage-lab
storage-lab: ground programs
	@.ci/system-packages storage
	@tree=$$(mktemp -d) && trap 'rm -rf "$$tree"' EXIT && chmod 755 "$$tree" && \
	  $(MAKE) --no-print-directory install install-lab DESTDIR="$$tree" PREFIX=/usr >/dev/null && \
	  PATH="$$tree/usr/bin:$$tree/usr/sbin:$$PATH" Tests/Storage/run $(or $(EVENT),stale)

# The tour: builds three controllers on this host, injects faults and measures what clients see. Needs root. KEEP=1
# leaves the lab running, RUNS=n repeats all steps n times, PROFILE=fast|lan|wan selects the timing profile. Results go
# to lab-report.json. By default it runs the debug programs of `make test`, and does not enforce the times.
# CONFIGURATION=release does, and so does HAVEN_BIN=directory, which tests those programs without a build.
lab: $(if $(HAVEN_BIN),,$(if $(IS_FIRST_TOUR),debug-programs,build))
	@.ci/system-packages lab
	@"$(or $(HAVEN_BIN),$(if $(IS_FIRST_TOUR),$(CURDIR)/.build/debug,$(BUILT)))/haven" lab tour --runs $(or $(RUNS),1) \
	  --profile $(or $(PROFILE),lan) $(if $(KEEP),--keep) $(if $(IS_FIRST_TOUR),--safety-only) --report lab-report.json

# Builds as little as possible, so it optimizes the cores only if the last build did.
.PHONY: debug-programs
debug-programs: OPTIMIZED_CORES = $(shell grep -qs -e -assert-config .build/debug.yaml && echo 1)
debug-programs: build-dependencies
	HAVEN_TESTS='$(file <packaging/programs)' $(BUILD_TESTS)

# Random, overlapping faults against a lab cluster of NODES (3) for MINUTES (30), judged from outside. Needs root.
# SEED=n repeats a plan, and HAVEN_BIN=directory tests those programs without a build. See docs/internals/endurance.md.
.PHONY: endure endure-scale endure-memory endure-prove
ENDURE = HAVEN_BIN="$(or $(HAVEN_BIN),$(BUILT))" \
  Tests/Endure/run $(if $(NODES),--nodes $(NODES))
endure endure-scale endure-memory endure-prove: ground $(if $(HAVEN_BIN),,build)
endure:
	$(ENDURE) faults $(if $(MINUTES),--minutes $(MINUTES)) $(if $(SEED),--seed $(SEED)) $(ARGS)

# With 400 listeners and 300 resources, a standby must delay no client by more than 3 s, and a killed agent must not be
# fenced.
endure-scale:
	$(ENDURE) scale $(ARGS)

# The agents' memory must level off over 20,000 configuration changes.
endure-memory:
	$(ENDURE) memory $(ARGS)

# Breaks each invariant on purpose; every checker of `make endure` must notice.
endure-prove:
	$(ENDURE) prove

# Checks the models of the quorum, lease and retention rules. See docs/internals/models.md.
.PHONY: model
model:
	@.ci/system-packages model
	Tests/ModelChecking/run

# A build by whole modules is faster from scratch, but not incremental, and crashes have no line numbers. A fresh clone
# builds that way. A change recompiles everything, so later builds follow the last one unless WHOLE_MODULES=1 or 0 is set.
WHOLE_MODULES ?= $(shell [ -e .build/debug.yaml ] && ! grep -q -e -disable-batch-mode .build/debug.yaml || echo 1)
# It also optimizes the cores (see Package.swift), unless OPTIMIZED_CORES=0 is set.
OPTIMIZED_CORES = 1
BUILD_TESTS = $(if $(filter-out 0,$(WHOLE_MODULES)), \
  HAVEN_OPTIMIZED_CORES=$(OPTIMIZED_CORES) $(SWIFT) build --build-tests $(file <.ci/whole-module-flags), \
  $(SWIFT) build --build-tests)

# Runs all tests in parallel; FILTER=regex selects tests and builds only what they need, JOBS=n limits the concurrent
# suites. See docs/internals/testing.md.
test: ground
	$(if $(FILTER),targets=$$(.ci/tests --filter '$(FILTER)' --print-targets) && HAVEN_TESTS=$$targets) $(BUILD_TESTS)
	@cd .ci && /usr/bin/python3 -B -m unittest --quiet testrunner.selftest
	@PYTHONPATH=Tests/Endure:Tests/Takeover:Tests/Sequences:Tests/Promises \
	  /usr/bin/python3 -B -m unittest --quiet endure.selftest drill.selftest promises.selftest
	HAVEN_SUSHY_EMULATOR="$$(.ci/sushy-emulator)" .ci/tests $(if $(FILTER),--filter '$(FILTER)') $(if $(JOBS),--jobs $(JOBS))

# Compiles file by file, as `swift build` and editors do, and not by whole modules as CI does: first everything, and then
# after a change. The programs must start both times.
.PHONY: incremental-build
incremental-build: BUILD = $(SWIFT) build --build-tests --scratch-path .build-incremental && \
  for program in haven havend haven-proxy; do .build-incremental/debug/$$program --version || exit; done
incremental-build: ground
	rm -rf .build-incremental
	$(BUILD)
	touch Sources/Base/Primitives/Secret.swift
	$(BUILD)

# The randomized tests at full length; `make test` runs short versions. SEED=n selects other faults.
test-long: export HAVEN_LONG_TESTS = 1
test-long: export HAVEN_FAULT_SECONDS = 300
test-long: export HAVEN_FAULT_PLANS = 2000
test-long: export HAVEN_FAULT_CONVERSATIONS = 1000
test-long: export HAVEN_MUTATIONS = 1500
test-long: export HAVEN_FAULT_SEED = $(or $(SEED),1)
test-long: ground
	$(BUILD_TESTS)
	.ci/tests --timeout 3600 \
	  --filter '\b(Oracle|PromotionRest|Detection|RegisterFault|ConfigurationFault|Chaos|Conversation|Playbook|PostgresFailover|SyncMutation)Tests/'

# The data plane's tests under AddressSanitizer or ThreadSanitizer, in separate builds; FILTER=ChaosTests selects tests.
asan tsan: export HAVEN_TESTS = haven-proxy ProxyTests BalancingTests HTTP1Tests HTTP2Tests ProxyProtocolTests RulesTests FuzzingTests
asan: SANITIZER = address
tsan: SANITIZER = thread
# Memory that the Swift runtime holds until exit is not a leak. The quarantine is small because ChaosTests measure the
# proxy's memory.
asan: export ASAN_OPTIONS = detect_leaks=0:quarantine_size_mb=8
# Test threads may still be running at exit.
tsan: export TSAN_OPTIONS = suppressions=$(CURDIR)/.ci/tsan-suppressions:report_thread_leaks=0
# Not `swift test`, which succeeds here without running a test.
asan tsan: ground
	$(SWIFT) build --build-tests --sanitize $(SANITIZER) --scratch-path .build-$@
	.ci/tests --build .build-$@/debug --timeout 7200 $(if $(FILTER),--filter '$(FILTER)') $(if $(JOBS),--jobs $(JOBS))

# Reconfigures haven-proxy PLANS (5000) times without a pause while clients and servers misbehave: valid requests must
# succeed, and nothing may leak. Then runs CONVERSATIONS (1000) with random sizes and fragmentation. SEED=n selects
# another scenario.
chaos: export HAVEN_TESTS = haven-proxy ProxyTests
chaos: export HAVEN_FAULT_PLANS = $(or $(PLANS),5000)
chaos: export HAVEN_FAULT_CONVERSATIONS = $(or $(CONVERSATIONS),1000)
chaos: export HAVEN_FAULT_SEED = $(or $(SEED),1)
chaos: ground
	$(BUILD_TESTS)
	.ci/tests --timeout 7200 --filter 'ChaosTests|ConversationTests'

# Fuzzes a parser of untrusted input for SECONDS (60): make fuzz PARSER=request-head. Inputs that violate an invariant
# go to .build-fuzz/broken, and inputs that add coverage to .build-fuzz/corpus. `make test` replays those that were
# copied to Tests/Tools/FuzzingTests/Corpus.
fuzz: ground
	@ls Tests/Tools/FuzzingTests/Corpus | grep -qx "$(PARSER)" || { echo "PARSER= one of:" $$(ls Tests/Tools/FuzzingTests/Corpus); exit 1; }
	@packaging/invalidate-dependents .build-fuzz/release
	HAVEN_FUZZ=1 $(SWIFT) build -c release --scratch-path .build-fuzz --sanitize fuzzer -Xswiftc -sanitize=fuzzer,address --product fuzz
	@mkdir -p .build-fuzz/corpus/$(PARSER) .build-fuzz/broken
	FUZZ_PARSER=$(PARSER) ASAN_OPTIONS=detect_leaks=0 .build-fuzz/release/fuzz -max_total_time=$(or $(SECONDS),60) -max_len=4096 \
	  -print_final_stats=1 -artifact_prefix=.build-fuzz/broken/$(PARSER)- \
	  .build-fuzz/corpus/$(PARSER) Tests/Tools/FuzzingTests/Corpus/$(PARSER)

# Simulates whole clusters in virtual time under faults, on all CPUs; fails if an invariant is violated. SEEDS=A..+N
# runs N seeds from A; without it, it runs 1,000 that follow from the commit. Then it runs every pair of a site's events,
# or PAIRS percent of them, and a sequence for each seed.
# ARGS="--nodes 5 --mode safety --seconds 60 --verbose" passes options, and leaves the sites out. See docs/internals/simulation.md.
COMMIT_SEED = $(shell echo $$((10000000000 + 1000 * 0x0$$(git rev-parse HEAD 2>/dev/null | cut -c1-6))))
simulate: simulator
	.build-simulate/release/simulate run --seeds $(or $(SEEDS),$(COMMIT_SEED)..+1000) $(ARGS)
	$(if $(ARGS),,.build-simulate/release/simulate sites --seeds $(or $(SEEDS),$(COMMIT_SEED)..+1000) --pairs $(or $(PAIRS),100))

# Enables each planted bug in turn; the simulation must detect every one.
planted-bugs: simulator
	.build-simulate/release/simulate planted-bugs

# Simulates every partition of clusters of two to five nodes.
partitions: simulator
	.build-simulate/release/simulate partitions

# A separate build with whole-program optimization is a fifth faster, because each event makes hundreds of small calls
# between modules. Exclusivity checks are off for the same reason; the tests keep them.
.PHONY: simulator
simulator: export HAVEN_PLANTED_BUGS = 1
simulator: ground
	@packaging/invalidate-dependents .build-simulate/release
	$(SWIFT) build -c release --product simulate --scratch-path .build-simulate --static-swift-stdlib \
	  --experimental-lto-mode full -Xswiftc -use-ld=lld -Xswiftc -enforce-exclusivity=unchecked

# Measures the cost of an idle agent in clusters of 5 and 32 nodes, all on this host in a private network.
bench-heartbeat: agent-bench
	$(PACKAGE_BUILD)/release/bench heartbeat

# Measures how long three real agents take to detect a dead one, RUNS (10) times in the profiles lan and fast;
# PROFILE=fast|lan|wan selects one. NODES=n sets the cluster size: all agents run on this host at real-time priority,
# and 32 saturate it.
bench-detection: agent-bench
	$(PACKAGE_BUILD)/release/bench detection $(if $(NODES),--nodes $(NODES)) $(if $(PROFILE),--profile $(PROFILE)) $(if $(RUNS),--runs $(RUNS))

# Times the scheduler with 1,000 and 10,000 resources, and crm_simulate if it is installed.
bench-placement: compare-schedulers
	$(PACKAGE_BUILD)/release/oracle time

# Compares Haven's scheduler with Pacemaker's crm_simulate (package pacemaker-cli-utils) on random clusters and events;
# fails if a placement differs. SEEDS=A..+N selects the chains of four decisions. SAVE=1 stores the results of
# crm_simulate for `make test`. TRANSITIONS=A..+N selects the seeds whose actions and notifications are compared too.
oracle: compare-schedulers oracle-sequences
	$(PACKAGE_BUILD)/release/oracle compare $(or $(SEEDS),1..+2500) $(if $(SAVE),--save Tests/Configuration/PacemakerCIBTests/Oracle/outcomes.txt)
	$(PACKAGE_BUILD)/release/oracle transitions $(or $(TRANSITIONS),1..+450)

# Sends seeded command sequences to pcs and to a lab cluster; fails on a difference that the reference does not name.
# Needs root. SEQUENCES=A..+N selects them, and HAVEN_BIN=directory tests those programs without a build.
.PHONY: oracle-sequences
oracle-sequences: ground $(if $(HAVEN_BIN),,build)
	@.ci/system-packages takeover
	HAVEN_BIN="$(or $(HAVEN_BIN),$(BUILT))" Tests/Sequences/run $(or $(SEQUENCES),1001..+100)

.PHONY: compare-schedulers
compare-schedulers: ground
	packaging/build $(PACKAGE_BUILD) oracle

# Compares haven-proxy with the distribution's HAProxy and nginx: CPU time, latency and memory. Needs root. Results also
# go to bench-results/lb.md and lb.json. WORKLOADS=128,16k selects workloads; RUNS=n and SECONDS=n set the number and
# length of runs. HAPROXY=path selects another HAProxy, BASELINE=path adds a second build of haven-proxy, and NGINX=no
# leaves nginx out.
bench-lb: proxy-bench
	$(PACKAGE_BUILD)/release/bench lb $(if $(WORKLOADS),--workloads $(WORKLOADS)) $(if $(RUNS),--runs $(RUNS)) \
	  $(if $(SECONDS),--seconds $(SECONDS)) $(if $(HAPROXY),--haproxy '$(HAPROXY)') \
	  $(if $(BASELINE),--baseline '$(BASELINE)') $(if $(NGINX),--nginx $(NGINX))

# The same, only for small requests over keep-alive connections.
bench: WORKLOADS ?= 128,browser
bench: bench-lb

# Compares haven-proxy's instructions per request with Sources/Tools/bench/instructions.txt, which SAVE=1 rewrites.
# Needs valgrind.
bench-instructions: proxy-bench
	$(PACKAGE_BUILD)/release/bench instructions $(if $(SAVE),--save yes) $(if $(WORKLOADS),--workloads $(WORKLOADS))

# Times configuration changes in haven-proxy and a three-node cluster with 10,000 servers in 1,000 pools. Needs root.
bench-changes: proxy-bench agent-bench
	$(PACKAGE_BUILD)/release/bench changes

# Times scrapes of 1,000 servers from haven-proxy and from HAProxy. Needs root.
.PHONY: bench-scrape
bench-scrape: proxy-bench
	$(PACKAGE_BUILD)/release/bench scrape

.PHONY: agent-bench proxy-bench
agent-bench: ground
	packaging/build $(PACKAGE_BUILD) bench havend
proxy-bench: ground
	packaging/build $(PACKAGE_BUILD) bench haven-proxy

# Runs the lab cluster under full CPU load, MINUTES (10) with real-time agents and as long without
# (PRIORITY=realtime|normal|both): no live node may be declared lost. Idle resource use is measured first. Needs root.
# PAUSES=1 also pauses each agent at random, for up to 80% of the time after which a node is declared lost; SEED=n seeds
# the pauses.
soak: ground build
	@"$(BUILT)/haven" lab soak --lab soak \
	  --minutes $(or $(MINUTES),10) --priority $(or $(PRIORITY),both) $(if $(PAUSES),--pauses --seed $(or $(SEED),1))

# Rewrites the generated pages of docs/reference from the option tables and the command tree.
.PHONY: reference
reference: ground
	HAVEN_TESTS=ReferenceTests $(BUILD_TESTS)
	HAVEN_WRITE_REFERENCE=1 .ci/tests --filter '\bReferenceTests/'

format: toolchain
	$(SWIFT) format --in-place --recursive --parallel $(SOURCES)

lint: toolchain
	$(SWIFT) format lint --strict --recursive --parallel $(SOURCES)

# What CI lints: the Swift files added since the first release, and the Python and shell files added since the second.
lint-new: toolchain
	@.ci/lint-new
	@.ci/lint-scripts

clean:
	rm -rf .build .build-* dist lab-report.json bench-results
