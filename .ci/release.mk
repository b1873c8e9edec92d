# The checks before a release, included by the Makefile. docs/internals/testing.md describes them.
.PHONY: release-check rpm-test

# Runs all that CI leaves out and prints one table. Needs root. STEPS=asan,model selects steps, and RESUME=1 leaves out
# those that have passed with the same sources.
release-check:
	@.ci/release-check $(if $(RESUME),--resume) $(STEPS)

# Installs, upgrades and removes the RPM in a root of its own, under a running agent. Needs root.
rpm-test: package
	@.ci/system-packages rpm
	Tests/RPM/run
