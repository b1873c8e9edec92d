name: CI

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

concurrency:
  group: ci-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    container:
      image: swift:6.3-bookworm
      # The tests create namespaces and mounts, and leave orphans for an init process to reap. The lab's overlays
      # keep their files in /run, which must not be an overlay itself.
      options: --privileged --init --tmpfs /run:exec
      volumes:
        - /lib/modules:/lib/modules:ro
    steps:
      - uses: actions/checkout@v5
        with:
          # The linters compare with earlier releases.
          fetch-depth: 0
          persist-credentials: false
      - name: Prepare the container
        run: |
          apt-get update && apt-get install --yes --no-install-recommends make python3
          git config --system --add safe.directory "$GITHUB_WORKSPACE"
      - run: .ci/run
      - uses: actions/upload-artifact@v4
        if: failure()
        with:
          name: test-logs
          path: .build/test-logs
          include-hidden-files: true
