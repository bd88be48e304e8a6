# Fails for a bug that a pull request adds, and lists what it changes. See pull-request.sh.
name: pull request

on:
  pull_request:

permissions:
  contents: read

jobs:
  baseline:
    runs-on: ubuntu-latest
    container: debian:12
    env:
      DEBIAN_FRONTEND: noninteractive
    steps:
      - run: apt-get update -qq && apt-get install -y -qq ca-certificates project-packages
      - uses: actions/checkout@v6
        with:
          fetch-depth: 0  # for the merge base
      # Set the repository variable STAMPEDE_REPOSITORY to Stampede's repository, as owner/name.
      - uses: actions/checkout@v6
        with:
          repository: ${{ vars.STAMPEDE_REPOSITORY }}
          path: .stampede
      - name: Install Stampede
        run: |
          .stampede/tools/install-dependencies.sh
          cmake -S .stampede -B .stampede/build -DCMAKE_BUILD_TYPE=Release -DSTAMPEDE_BUILD_TESTS=OFF \
            -DSTAMPEDE_BUILD_EXAMPLES=OFF -DSTAMPEDE_BUILD_BENCHMARKS=OFF
          cmake --build .stampede/build -j 2
          cmake --install .stampede/build
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - run: sh pull-request.sh "origin/$GITHUB_BASE_REF"
      - uses: actions/upload-artifact@v7
        if: always()
        with:
          name: stampede-findings
          path: stampede-findings
