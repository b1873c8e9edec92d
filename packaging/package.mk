# Packaging targets, included by the Makefile. docs/guide/install.md describes them.
.PHONY: programs package image install install-lab

PREFIX ?= /usr/local
# The one release build, which the labs and benchmarks use too.
PACKAGE_BUILD ?= .build
# The build that `make install` takes the programs from.
PROGRAMS ?= $(PACKAGE_BUILD)/release
# Written by packaging/build, and removed while it runs.
PROGRAMS_BUILT := $(PACKAGE_BUILD)/programs.built

ifeq ($(origin VERSION),command line)
export HAVEN_VERSION := $(VERSION)
endif

# The programs that are shipped, with the Swift runtime linked in.
programs: build-dependencies
	packaging/build $(PACKAGE_BUILD)

# dist/: the Debian package, its debug symbols and a tarball. VERSION=0.3.0 overrides the version.
package: programs
	@.ci/system-packages package
	packaging/package $(PACKAGE_BUILD)/release dist

# dist/: a container image as an OCI archive. Needs root and Debian's package mirror, but no registry.
image: programs
	@.ci/system-packages image
	@tree=$$(mktemp -d) && trap 'rm -rf "$$tree"' EXIT && packaging/stage '$(PROGRAMS)' "$$tree" && \
	  packaging/image "$$tree" dist

# Installs under DESTDIR and PREFIX. It builds only what is out of date, so `sudo make install` needs no toolchain after
# `make programs`.
install: STAGE := stage
install-lab: STAGE := stage-lab
install install-lab:
	@[ '$(PROGRAMS)' != $(PACKAGE_BUILD)/release ] || { [ -z "$$HAVEN_VERSION" ] && [ -e $(PROGRAMS_BUILT) ] && \
	  [ -z "$$(find Sources Package.swift packaging/build packaging/programs -type f -newer $(PROGRAMS_BUILT) -print -quit)" ]; } || $(MAKE) programs
	@tree=$$(mktemp -d) && trap 'rm -rf "$$tree"' EXIT && packaging/$(STAGE) '$(PROGRAMS)' "$$tree" && \
	  DESTDIR='$(DESTDIR)' PREFIX='$(PREFIX)' SYSCONFDIR='$(SYSCONFDIR)' "$$tree/install"
