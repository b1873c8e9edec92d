# The checks before a release, included by the Makefile. docs/internals/testing.md describes them.
.PHONY: release-check release-table rpm-test

# Runs all that CI leaves out and prints one table. Needs root. STEPS=asan,model selects steps, and RESUME=1 leaves out
# those that have passed with the same sources.
release-check:
	@.ci/release-check $(if $(RESUME),--resume) $(STEPS)

# Copies the results of the release check in the clone FROM (this one) to docs/benchmarks.md.
release-table:
	@.ci/release-check --publish '$(or $(FROM),.)'

# Installs, upgrades and removes the RPM in a root of its own, under a running agent. Needs root.
rpm-test: package
	@.ci/system-packages rpm
	Tests/RPM/run
