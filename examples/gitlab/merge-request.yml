# Fails for a bug that a merge request adds, and lists what it changes. To be included in
# .gitlab-ci.yml. It runs the pull-request.sh that `stampede new` writes; see docs/ci.md.
baseline:
  image: debian:12
  stage: build
  rules:
    - if: $CI_PIPELINE_SOURCE == "merge_request_event"
  variables:
    DEBIAN_FRONTEND: noninteractive
    GIT_DEPTH: "0"  # for the merge base
    GIT_SUBMODULE_STRATEGY: recursive
    PACKAGES: python3  # what your project needs besides Stampede
    STAMPEDE_URL: https://example.com/stampede.git  # set this to Stampede's repository
    STAMPEDE_REF: v0.1.0  # a tag or a full commit hash
    # The job fails if the hunt cannot tell whether a failure is new. To get only a warning, add
    # `STAMPEDE_CANNOT_TELL: "6"` here, and `allow_failure: {exit_codes: 6}` to the job.
  timeout: 2h
  cache:
    key: stampede-debian-12-$STAMPEDE_REF
    paths: [.stampede]
    when: always
  script:
    - apt-get update -qq && apt-get install -y -qq --no-install-recommends ca-certificates git make $PACKAGES
    - git clone -q "$STAMPEDE_URL" /tmp/stampede && git -C /tmp/stampede checkout -q "$STAMPEDE_REF"
    - /tmp/stampede/tools/install-dependencies.sh
    - test -x .stampede/bin/stampede || make -C /tmp/stampede install PREFIX="$PWD/.stampede"
    - export PATH="$PWD/.stampede/bin:$PATH" CMAKE_PREFIX_PATH="$PWD/.stampede"
    - sh pull-request.sh "$CI_MERGE_REQUEST_DIFF_BASE_SHA"
  artifacts:
    when: always
    paths: [stampede-findings]
