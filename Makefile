# Commands for developers, and for operators who try Haven out. Needs Swift 6.3 (SWIFT=/path/to/swift selects one).
# .ci/system-packages checks for everything else, and installs it when make runs as root.
CONFIGURATION ?= release
SOURCES := Sources Tests packaging/StampVersion Package.swift

.PHONY: build lab test asan tsan chaos fuzz simulate planted-bugs partitions soak bench bench-lb bench-instructions bench-changes bench-heartbeat bench-detection bench-placement
.PHONY: oracle format lint lint-new clean toolchain build-dependencies ground test-long upgrade-test vm-lab openstack-lab
.DEFAULT_GOAL := build

# Not simply `swift`: on OpenStack nodes that is the object storage client.
override SWIFT := $(or $(shell SWIFT='$(SWIFT)' .ci/find-swift 2>/dev/null),$(SWIFT))
export SWIFT

toolchain:
	@.ci/find-swift >/dev/null

# What compiling needs.
build-dependencies: toolchain
	@.ci/system-packages build

# What the lab, the tests and the benchmarks need.
ground: toolchain
	@.ci/system-packages build test

# All programs of the product.
build: build-dependencies
	$(SWIFT) build -c $(CONFIGURATION)

# make package, make install
include packaging/package.mk

# Upgrades a three-node lab cluster from the last release to the working tree, node by node under client load. Needs root.
upgrade-test: ground
	Tests/Upgrade/run

# Installs the package on three QEMU guests with Debian's kernel and systemd, and runs the main job there. Needs root.
vm-lab: package
	@.ci/system-packages vm
	Tests/VMLab/run

# Keystone, Horizon, Galera and RabbitMQ on three lab hosts: planned work must not fail a token request. Needs root.
# STEPS="standby:ctl1 stop" takes a part, KEEP=1 leaves the lab running.
openstack-lab: ground build
	@.ci/system-packages openstack
	HAVEN_BIN="$$($(SWIFT) build -c $(CONFIGURATION) --show-bin-path)" Tests/OpenStack/run $(STEPS)

# The guided tour: three controllers on this machine, what can happen to them, and what clients see of it. Needs root.
# KEEP=1 leaves the lab running, RUNS=n does everything n times, PROFILE=fast|lan|wan chooses the cluster's times.
# Figures go to lab-report.json.
lab: ground build
	@"$$($(SWIFT) build -c $(CONFIGURATION) --show-bin-path)/haven" lab tour --runs $(or $(RUNS),1) --profile $(or $(PROFILE),lan) \
	  $(if $(KEEP),--keep) --report lab-report.json

# All tests, side by side; FILTER=regex runs a part, JOBS=n limits the suites at a time. See docs/testing.md.
test: ground
	$(SWIFT) build --build-tests
	@cd .ci && /usr/bin/python3 -B -m unittest --quiet testrunner.selftest
	HAVEN_SUSHY_EMULATOR="$$(.ci/sushy-emulator)" .ci/tests $(if $(FILTER),--filter '$(FILTER)') $(if $(JOBS),--jobs $(JOBS))

# The random runs at full length, of which `make test` has a short share. SEED=n selects other faults.
test-long: export HAVEN_LONG_TESTS = 1
test-long: export HAVEN_FAULT_SECONDS = 300
test-long: export HAVEN_FAULT_PLANS = 2000
test-long: export HAVEN_FAULT_CONVERSATIONS = 1000
test-long: export HAVEN_FAULT_SEED = $(or $(SEED),1)
test-long: ground
	$(SWIFT) build --build-tests
	.ci/tests --timeout 3600 \
	  --filter '\b(Oracle|Trial|Detection|RegisterFault|ConfigurationFault|Chaos|Conversation)Tests/'

# The tests of the data plane with AddressSanitizer, or with ThreadSanitizer, in builds of their own; FILTER=ChaosTests runs a part.
asan tsan: export HAVEN_TESTS = haven-proxy ProxyTests BalancingTests HTTP1Tests ProxyProtocolTests FuzzingTests
asan: SANITIZER = address
tsan: SANITIZER = thread
# What the runtime of Swift keeps until the end is no leak. ChaosTests look after the memory of the program, of which the
# sanitizer must not keep back much.
asan: export ASAN_OPTIONS = detect_leaks=0:quarantine_size_mb=8
# Threads of tests may end with the program.
tsan: export TSAN_OPTIONS = suppressions=$(CURDIR)/.ci/tsan-suppressions:report_thread_leaks=0
asan tsan: ground
	$(SWIFT) build --build-tests --sanitize $(SANITIZER) --scratch-path .build-$@
	$(SWIFT) test --skip-build --no-parallel --sanitize $(SANITIZER) --scratch-path .build-$@ $(if $(FILTER),--filter $(FILTER))

# New plans for haven-proxy without a pause, PLANS (5000) of them, while clients and servers do everything wrong: good requests
# must succeed, and nothing may leak. Then CONVERSATIONS (1000) with bytes in all sizes and pieces. SEED=n is another story.
chaos: export HAVEN_TESTS = haven-proxy ProxyTests
chaos: export HAVEN_FAULT_PLANS = $(or $(PLANS),5000)
chaos: export HAVEN_FAULT_CONVERSATIONS = $(or $(CONVERSATIONS),1000)
chaos: export HAVEN_FAULT_SEED = $(or $(SEED),1)
chaos: ground
	$(SWIFT) build --build-tests
	.ci/tests --timeout 7200 --filter 'ChaosTests|ConversationTests'

# Feeds a parser of strangers' bytes with ever stranger ones, for SECONDS (60): make fuzz PARSER=request-head. Bytes that break
# a promise are left in .build-fuzz/broken, and what told something new in .build-fuzz/corpus; `make test` replays those that
# were copied to Tests/FuzzingTests/Corpus.
fuzz: ground
	@ls Tests/FuzzingTests/Corpus | grep -qx "$(PARSER)" || { echo "PARSER= one of:" $$(ls Tests/FuzzingTests/Corpus); exit 1; }
	HAVEN_FUZZ=1 $(SWIFT) build -c release --scratch-path .build-fuzz --sanitize fuzzer -Xswiftc -sanitize=fuzzer,address --product fuzz
	@mkdir -p .build-fuzz/corpus/$(PARSER) .build-fuzz/broken
	FUZZ_PARSER=$(PARSER) ASAN_OPTIONS=detect_leaks=0 .build-fuzz/release/fuzz -max_total_time=$(or $(SECONDS),60) -max_len=4096 \
	  -print_final_stats=1 -artifact_prefix=.build-fuzz/broken/$(PARSER)- \
	  .build-fuzz/corpus/$(PARSER) Tests/FuzzingTests/Corpus/$(PARSER)

# Whole clusters in virtual time under faults: SEEDS=A..+N runs the seeds from A on, on all processors; ends with 1 if a
# promise is broken. ARGS="--nodes 5 --mode safety --seconds 60 --verbose" says more; see docs/reliability.md.
simulate: simulator
	.build-simulate/release/simulate run --seeds $(or $(SEEDS),1..+200) $(ARGS)

# Breaks the cores in every known way, one by one: each has to be noticed.
planted-bugs: simulator
	.build-simulate/release/simulate planted-bugs

# Clusters of two to five nodes, cut in every way.
partitions: simulator
	.build-simulate/release/simulate partitions

# Linked and optimised as a whole, in a build of its own, it is a fifth faster: an event is hundreds of small calls between
# modules. It also touches its machines dozens of times for each; the tests keep the checks of exclusive access for that.
.PHONY: simulator
simulator: ground
	$(SWIFT) build -c release --product simulate --scratch-path .build-simulate --static-swift-stdlib \
	  --experimental-lto-mode full -Xswiftc -use-ld=lld -Xswiftc -enforce-exclusivity=unchecked

# What an idle agent costs in clusters of 5 and 32, all on this machine in a network of their own.
bench-heartbeat: ground
	$(SWIFT) build -c release --product bench
	$(SWIFT) build -c release --product havend
	.build/release/bench heartbeat

# How long three real agents take to notice that one is dead, RUNS (10) times in the profiles lan and fast; PROFILE=fast|lan|wan chooses
# one. NODES=n is a larger cluster: all of it runs on this machine, with real-time priority, which 32 agents fill.
bench-detection: ground
	$(SWIFT) build -c release --product bench
	$(SWIFT) build -c release --product havend
	.build/release/bench detection $(if $(NODES),--nodes $(NODES)) $(if $(PROFILE),--profile $(PROFILE)) $(if $(RUNS),--runs $(RUNS))

# How long it takes to decide where 1,000 and 10,000 resources run, beside crm_simulate where that is installed.
bench-placement: compare-schedulers
	.build/release/oracle time

# Random clusters and what happens to them, decided by Haven's scheduler and by Pacemaker's crm_simulate (package
# pacemaker-cli-utils): SEEDS=A..+N chains of four decisions; ends with 1 if anything runs elsewhere. SAVE=1 stores what
# crm_simulate decides for `make test`.
oracle: compare-schedulers
	.build/release/oracle compare $(or $(SEEDS),1..+2500) $(if $(SAVE),--save Tests/PacemakerCIBTests/Oracle/outcomes.txt)

.PHONY: compare-schedulers
compare-schedulers: export HAVEN_TESTS = oracle
compare-schedulers: ground
	$(SWIFT) build -c release --product oracle

# haven-proxy beside the distribution's HAProxy and nginx: CPU time, latencies, memory; needs root. The table and the
# figures also go to bench-results/lb.md and lb.json. WORKLOADS=128,16k measures a part, RUNS=n turns of SECONDS=n each.
bench-lb: proxy-bench
	.build/release/bench lb $(if $(WORKLOADS),--workloads $(WORKLOADS)) $(if $(RUNS),--runs $(RUNS)) \
	  $(if $(SECONDS),--seconds $(SECONDS))

# The same for small requests over kept connections alone.
bench: WORKLOADS ?= 128,browser
bench: bench-lb

# Instructions of haven-proxy for one request against those in docs/instructions.txt, which SAVE=1 writes anew; needs valgrind.
bench-instructions: proxy-bench
	.build/release/bench instructions $(if $(SAVE),--save yes) $(if $(WORKLOADS),--workloads $(WORKLOADS))

# How fast haven-proxy, and a cluster of three, follow changes where there are 10,000 servers in 1,000 pools; needs root.
bench-changes: proxy-bench
	$(SWIFT) build -c release --product havend
	.build/release/bench changes

.PHONY: proxy-bench
proxy-bench: ground
	$(SWIFT) build -c release --product haven-proxy
	$(SWIFT) build -c release --product bench

# The lab's cluster while all processors are busy, MINUTES (10) with real-time priority of the agents and as many without
# (PRIORITY=realtime|normal|both): nobody may be given up who lives. Before that, what idle programs take. Needs root.
# PAUSES=1 also stops each agent at random, for up to 80% of the time after which a node is lost; SEED=n decides when.
soak: ground build
	@"$$($(SWIFT) build -c $(CONFIGURATION) --show-bin-path)/haven" lab soak --lab soak \
	  --minutes $(or $(MINUTES),10) --priority $(or $(PRIORITY),both) $(if $(PAUSES),--pauses --seed $(or $(SEED),1))

format: toolchain
	$(SWIFT) format --in-place --recursive --parallel $(SOURCES)

lint: toolchain
	$(SWIFT) format lint --strict --recursive --parallel $(SOURCES)

# What CI lints: the Swift files added since the first release.
lint-new: toolchain
	@.ci/lint-new

clean:
	rm -rf .build .build-* dist lab-report.json bench-results
