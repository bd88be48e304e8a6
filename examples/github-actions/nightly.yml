# A hunt every night, cut into shards that run beside each other. To be copied to
# .github/workflows/. Each night has another hunt seed; what earlier nights have found is tried
# first.
name: nightly

on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

# Two nights at once would each keep a corpus without the other's findings.
concurrency: nightly

env:
  DEBIAN_FRONTEND: noninteractive
  PROTOCOL: vsr
  RUNS: "20000000"

jobs:
  build:
    runs-on: ubuntu-latest
    container: debian:12
    timeout-minutes: 60
    steps:
      - name: Install git and make
        run: apt-get update -qq && apt-get install -y -qq --no-install-recommends ca-certificates git make
      - uses: actions/checkout@v6
      # For a protocol of your own, build its program here instead: it takes the same commands.
      - run: make install PREFIX="$GITHUB_WORKSPACE/installed"
      - run: tools/runtime_packages.sh installed/bin/stampede >packages.txt
      # As an archive: artifacts do not keep that a file can be executed.
      - run: tar -czf stampede.tar.gz -C installed/bin stampede
      - uses: actions/upload-artifact@v7
        with:
          name: stampede
          path: |
            stampede.tar.gz
            packages.txt
          retention-days: 7

  hunt:
    needs: build
    runs-on: ubuntu-latest
    container: debian:12
    timeout-minutes: 120
    strategy:
      # A shard that fails says nothing about the others.
      fail-fast: false
      matrix:
        shard: [0, 1, 2, 3, 4, 5, 6, 7]
    env:
      STAMPEDE_SHARD: ${{ matrix.shard }}
      STAMPEDE_SHARDS: ${{ strategy.job-total }}
      OUT: shards/${{ matrix.shard }}
    steps:
      - uses: actions/download-artifact@v8
        with:
          name: stampede
      - run: tar -xzf stampede.tar.gz -C /usr/local/bin
      - name: Install the libraries that the command needs
        run: apt-get update -qq && xargs -a packages.txt apt-get install -y -qq --no-install-recommends
      - name: Take the corpus of the nights before
        uses: actions/cache/restore@v5
        with:
          path: corpus
          key: corpus-${{ github.run_id }}
          restore-keys: corpus-
      # A violation does not fail this job: the merge reports those of all shards.
      - name: Hunt
        run: >
          mkdir -p "$OUT" corpus &&
          stampede hunt "$PROTOCOL" --seed "$GITHUB_RUN_NUMBER" --runs "$RUNS" --for 100m
          --shard-from-env --jobs "$(nproc)" --out "$OUT/hunt" --corpus corpus
          --exit-zero --format junit >"$OUT/junit.xml"
      - name: Put what is new in the corpus beside the findings
        if: ${{ !cancelled() }}
        run: cp -r corpus "$OUT/corpus"
      # Also when the hunt has met its time limit (--for): what was done until then counts.
      - uses: actions/upload-artifact@v7
        if: always()
        with:
          name: shard-${{ matrix.shard }}
          path: shards

  merge:
    needs: hunt
    # Not if the build has failed: then there is nothing to merge.
    if: ${{ always() && needs.hunt.result != 'skipped' }}
    runs-on: ubuntu-latest
    container: debian:12
    timeout-minutes: 20
    steps:
      - uses: actions/download-artifact@v8
        with:
          name: stampede
      - run: tar -xzf stampede.tar.gz -C /usr/local/bin
      - name: Install the libraries that the command needs
        run: apt-get update -qq && xargs -a packages.txt apt-get install -y -qq --no-install-recommends
      - uses: actions/download-artifact@v8
        with:
          pattern: shard-*
          # Without this, each artifact gets a directory only if there are several.
          merge-multiple: true
          path: shards
      - name: Unite what the shards have added to the corpus
        run: |
          mkdir corpus
          for shard in shards/*/corpus; do
            # An artifact has no empty folders.
            [ ! -d "$shard" ] || cp -rn "$shard/." corpus
          done
      - uses: actions/cache/save@v5
        with:
          path: corpus
          key: corpus-${{ github.run_id }}-${{ github.run_attempt }}
      # Fails if there are findings (1), or runs that were not made (130).
      - name: Merge
        run: stampede merge shards/*/hunt -o merged
      - uses: actions/upload-artifact@v7
        if: always()
        with:
          name: findings
          path: |
            merged
            shards/*/junit.xml
