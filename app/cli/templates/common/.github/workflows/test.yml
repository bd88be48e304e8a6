# Builds the project and runs its tests. The nightly build runs longer hunts.
name: test

on:
  push:
  pull_request:
  schedule:
    - cron: "0 3 * * *"

permissions:
  contents: read

jobs:
  test:
    runs-on: ubuntu-latest
    container: debian:12
    env:
      DEBIAN_FRONTEND: noninteractive
      # The number of runs in each hunt.
      STAMPEDE_RUNS: ${{ github.event_name == 'schedule' && '100000' || '1000' }}
    steps:
      - uses: actions/checkout@v6
      # Set the repository variable STAMPEDE_REPOSITORY to Stampede's repository, as owner/name.
      - uses: actions/checkout@v6
        with:
          repository: ${{ vars.STAMPEDE_REPOSITORY }}
          path: stampede
      - name: Install Stampede
        run: |
          apt-get update -qq
          stampede/tools/install-dependencies.sh
          cmake -S stampede -B stampede/build -DCMAKE_BUILD_TYPE=Release -DSTAMPEDE_BUILD_TESTS=OFF \
            -DSTAMPEDE_BUILD_EXAMPLES=OFF -DSTAMPEDE_BUILD_BENCHMARKS=OFF
          cmake --build stampede/build -j 2
          cmake --install stampede/build
      - run: cmake -B build && cmake --build build -j 2
      - run: ctest --test-dir build --output-on-failure
      - uses: actions/upload-artifact@v7
        if: failure()
        with:
          name: stampede-findings
          path: build/stampede-findings
