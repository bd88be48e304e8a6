# Fails for a bug that a merge request adds, and lists what it changes. To be included in
# .gitlab-ci.yml. docs/ci.md explains the commands.
baseline:
  image: debian:12
  stage: build
  rules:
    - if: $CI_PIPELINE_SOURCE == "merge_request_event"
  variables:
    DEBIAN_FRONTEND: noninteractive
    GIT_DEPTH: "0"  # for the merge base
    PROTOCOL: vsr
    RUNS: "20000"
  timeout: 2h
  script:
    - apt-get update -qq && apt-get install -y -qq --no-install-recommends ca-certificates git make
    # For a protocol of your own, build its program here instead: it takes the same commands.
    - git worktree add --force --detach /tmp/old "$CI_MERGE_REQUEST_DIFF_BASE_SHA"
    - make -C /tmp/old install PREFIX=/tmp/baseline
    - make install PREFIX=/usr/local
    # Most changes are meant to change something, so this only reports.
    - >
      stampede compare "$PROTOCOL" --baseline /tmp/baseline/bin/stampede --seed "$CI_COMMIT_SHA"
      --out out/changes || true
    - mkdir -p out
    - >
      stampede hunt "$PROTOCOL" --baseline /tmp/baseline/bin/stampede --seed "$CI_COMMIT_SHA"
      --runs "$RUNS" --for 20m --out out/hunt --format junit >out/junit.xml
  artifacts:
    when: always
    paths: [out]
    reports:
      junit: out/junit.xml
