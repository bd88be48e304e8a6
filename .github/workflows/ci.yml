# What every change must pass: the parts of .ci/run, side by side from the cache of the build.
name: CI

on:
  push:
    branches: [main]
  pull_request:

concurrency:
  group: ci-${{ github.ref }}
  cancel-in-progress: true

permissions:
  contents: read

env:
  DEBIAN_FRONTEND: noninteractive

jobs:
  build:
    runs-on: ubuntu-latest
    container: debian:12
    timeout-minutes: 90
    steps:
      - run: apt-get update -qq && apt-get install -y -qq --no-install-recommends ca-certificates git make zstd
      - uses: actions/checkout@v6
      - uses: ./.github/prepare
        with:
          cache: build
      - run: .ci/run build

  check:
    needs: build
    runs-on: ubuntu-latest
    container:
      image: debian:12
      options: --privileged  # tests mount file systems, and make namespaces
    timeout-minutes: 90
    strategy:
      fail-fast: false
      matrix:
        part: [lint, tests, nodes, users, pages]
    steps:
      - run: apt-get update -qq && apt-get install -y -qq --no-install-recommends ca-certificates git make zstd
      - uses: actions/checkout@v6
        with:
          fetch-depth: 0  # lint needs earlier commits
      - uses: ./.github/prepare
        with:
          cache: ${{ matrix.part }}
      - run: .ci/run ${{ matrix.part }}
        env:
          LINT_BASE: ${{ github.event.pull_request.base.sha || github.event.before }}

  first-screen:
    strategy:
      fail-fast: false
      matrix:
        include:
          - {runner: ubuntu-latest, image: "debian:13", options: ""}
          - {runner: ubuntu-latest, image: "ubuntu:24.04", options: ""}
          - {runner: ubuntu-24.04-arm, image: "debian:13", options: --without-tests}
    runs-on: ${{ matrix.runner }}
    container: ${{ matrix.image }}
    timeout-minutes: 90
    steps:
      - run: apt-get update -qq && apt-get install -y -qq --no-install-recommends ca-certificates git make
      - uses: actions/checkout@v6
      - run: tests/package/first_screen.sh ${{ matrix.options }}
