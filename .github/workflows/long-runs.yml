# The steps of `make release-check` that a shared runner can judge. The labs with timing targets and the benchmarks need
# an idle host.
name: Long runs

on:
  schedule:
    - cron: "17 2 * * 6"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  check:
    strategy:
      fail-fast: false
      matrix:
        # Steps that share a build share a job.
        steps:
          - incremental-build
          - test-long,chaos
          - asan
          - tsan
          - fuzz
          - model,simulate,planted-bugs,partitions
          - oracle
          - upgrade-test
          - package,rpm-test
    runs-on: ubuntu-24.04
    timeout-minutes: 300
    container:
      image: swift:6.3-bookworm
      # As in ci.yml.
      options: --privileged --init --tmpfs /run:exec
      volumes:
        - /lib/modules:/lib/modules:ro
    steps:
      - uses: actions/checkout@v5
        with:
          # The upgrade test builds earlier releases.
          fetch-depth: 0
          persist-credentials: false
      - name: Prepare the container
        run: |
          apt-get update && apt-get install --yes --no-install-recommends make python3
          git config --system --add safe.directory "$GITHUB_WORKSPACE"
      - run: make release-check STEPS=${{ matrix.steps }}
      - uses: actions/upload-artifact@v4
        if: always()
        with:
          name: logs-${{ matrix.steps }}
          path: |
            .build-release-check
            .build/test-logs
            .build-fuzz/broken
          include-hidden-files: true
