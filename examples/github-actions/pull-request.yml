# Fails for a bug that a pull request adds, and lists what it changes. To be copied to
# .github/workflows/. docs/ci.md explains the commands.
name: pull request

on:
  pull_request:

permissions:
  contents: read

env:
  DEBIAN_FRONTEND: noninteractive
  PROTOCOL: vsr
  RUNS: "20000"

jobs:
  baseline:
    runs-on: ubuntu-latest
    container: debian:12
    timeout-minutes: 120
    steps:
      - name: Install git and make
        run: apt-get update -qq && apt-get install -y -qq --no-install-recommends ca-certificates git make
      - uses: actions/checkout@v6
        with:
          fetch-depth: 0  # for the merge base
      # For a protocol of your own, build its program here instead: it takes the same commands.
      - name: Build the pull request and its merge base
        run: |
          git config --global --add safe.directory "$GITHUB_WORKSPACE"
          git worktree add --detach /tmp/old "$(git merge-base "origin/$GITHUB_BASE_REF" HEAD)"
          make -C /tmp/old install PREFIX=/tmp/baseline
          make install PREFIX=/usr/local
      # Most changes are meant to change something, so this only reports.
      - name: List what behaves differently
        continue-on-error: true
        run: >
          stampede compare "$PROTOCOL" --baseline /tmp/baseline/bin/stampede --seed "$GITHUB_SHA"
          --exit-zero --out out/changes
      - name: Hunt for new failures
        run: >
          stampede hunt "$PROTOCOL" --baseline /tmp/baseline/bin/stampede --seed "$GITHUB_SHA"
          --runs "$RUNS" --for 20m --out out/hunt
      - uses: actions/upload-artifact@v7
        if: always()
        with:
          name: findings
          path: out
