# A hunt every night, cut into shards that run beside each other: for scheduled pipelines, included
# in .gitlab-ci.yml or in its place. Each night has another hunt seed; what earlier nights have found
# is tried first. Runners of several machines need a cache that they share.
#
# The jobs are in the default stage, `test`. If you list your own `stages`, include that one. If you
# have `workflow: rules`, they must allow `$CI_PIPELINE_SOURCE == "schedule"`.
.stampede-nightly:
  image: debian:12
  inherit:
    default: [tags]  # not your before_script or services
  variables:
    DEBIAN_FRONTEND: noninteractive
    PROTOCOL: vsr
    RUNS: "20000000"
  rules:
    - if: $CI_PIPELINE_SOURCE == "schedule"
  # When the runner has failed, and not the job.
  retry:
    max: 2
    when: runner_system_failure

stampede-build:
  extends: .stampede-nightly
  needs: []
  script:
    - apt-get update -qq && apt-get install -y -qq --no-install-recommends ca-certificates git make
    # For a protocol of your own, build its program here instead: it takes the same commands.
    - make install PREFIX="$CI_PROJECT_DIR/installed"
    - tools/runtime_packages.sh installed/bin/stampede >packages.txt
  artifacts:
    paths: [installed/bin/stampede, packages.txt]
    expire_in: 1 week

.stampede-with-command:
  extends: .stampede-nightly
  before_script:
    - apt-get update -qq && xargs -a packages.txt apt-get install -y -qq --no-install-recommends
    - export PATH="$CI_PROJECT_DIR/installed/bin:$PATH"

stampede-hunt:
  extends: .stampede-with-command
  needs: [stampede-build]
  # GitLab numbers the shards. The merge needs each, and by default a job can need at most 50 jobs.
  parallel: 8
  # GitLab uploads no artifacts of a job that meets its time limit, so the hunt ends before (--for).
  timeout: 2h
  cache:
    key: stampede-corpus
    paths: [corpus]
    policy: pull
  script:
    - out=shards/$CI_NODE_INDEX
    - mkdir -p "$out" corpus
    # A violation does not fail this job: the merge reports those of all shards.
    - code=0
    - >
      stampede hunt "$PROTOCOL" --seed "$CI_PIPELINE_IID" --runs "$RUNS" --for 100m
      --shard-from-env --jobs "$(nproc)" --out "$out/hunt" --corpus corpus
      --exit-zero --format junit >"$out/junit.xml" || code=$?
    - cp -r corpus "$out/corpus"
    - exit "$code"
  artifacts:
    when: always
    paths: [shards]
    reports:
      junit: shards/*/junit.xml

stampede-merge:
  extends: .stampede-with-command
  needs: [stampede-build, stampede-hunt]
  # Also when some shards have failed: what they did counts.
  rules:
    - if: $CI_PIPELINE_SOURCE == "schedule"
      when: always
  cache:
    key: stampede-corpus
    paths: [corpus]
    # A night that has found something fails, and has most to add.
    when: always
  script:
    - mkdir -p corpus
    # This overwrites the cached entries, because the shards mark those that are fixed.
    - for shard in shards/*/corpus; do [ ! -d "$shard" ] || cp -r "$shard/." corpus; done
    # Fails if there are findings (1), or runs that were not made (130).
    - stampede merge shards/*/hunt -o merged
  artifacts:
    when: always
    paths: [merged]
