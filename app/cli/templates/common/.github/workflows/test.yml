# Builds the project and runs its tests. The nightly build adds a long hunt with a new seed.
name: test

on:
  push:
  pull_request:
  schedule:
    - cron: "0 3 * * *"

permissions:
  contents: read

env:
  DEBIAN_FRONTEND: noninteractive
  # If the project is in a subdirectory, name it in each workflow, and move .github to the repository's root.
  PROJECT: .
  STAMPEDE_RUNS: 1000  # in each hunt of the tests

jobs:
  test:
    runs-on: ubuntu-latest
    container: debian:12
    steps:
      - run: apt-get update -qq && apt-get install -y -qq ca-certificates git
      - uses: actions/checkout@v6
        with:
          submodules: recursive
      - uses: ./.github/actions/stampede
      - run: cmake -S "$PROJECT" -B build && cmake --build build -j 2
      - run: ctest --test-dir build --output-on-failure
      # The tests have fixed seeds, so they make the same runs each time.
      - if: github.event_name == 'schedule'
        run: build/protocol_name hunt --runs 100000 --seed "$GITHUB_RUN_ID" -o build/stampede-findings/nightly
      - uses: actions/upload-artifact@v7
        if: failure()
        with:
          name: stampede-findings
          path: build/stampede-findings
