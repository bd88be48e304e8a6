# The parts of `make nightly`, side by side.
name: Nightly

on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

env:
  DEBIAN_FRONTEND: noninteractive

jobs:
  night:
    runs-on: ubuntu-latest
    container:
      image: debian:12
      options: --privileged  # tests mount file systems, and make namespaces
    timeout-minutes: 360
    strategy:
      fail-fast: false
      matrix:
        part: [night-tests, night-users, night-ports, night-benchmarks, asan, tsan, debug, unoptimized, clang, clang-debug, tidy, fuzz]
    steps:
      - run: apt-get update -qq && apt-get install -y -qq --no-install-recommends ca-certificates git make zstd
      - uses: actions/checkout@v6
      - uses: ./.github/prepare
        with:
          cache: ${{ matrix.part }}
      - run: tools/install-dependencies.sh ci
      - if: matrix.part == 'night-ports'
        uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      - run: make -k ${{ matrix.part }}
