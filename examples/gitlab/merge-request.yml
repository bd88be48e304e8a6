# Fails for a bug that a merge request adds, and lists what it changes. To be included in
# .gitlab-ci.yml. It runs the pull-request.sh that `stampede new` writes; see docs/ci.md.
#
# The job is in the default stage, `test`. If you list your own `stages`, include that one.
#
# A merge request's pipeline decides whether it can be merged, and by default that pipeline lacks
# all jobs without `rules`. So that your own tests still block a merge, add this to .gitlab-ci.yml:
#
#   workflow:
#     rules:
#       - if: $CI_PIPELINE_SOURCE == "push" && $CI_COMMIT_BRANCH && $CI_OPEN_MERGE_REQUESTS
#         when: never  # the merge request's pipeline runs instead
#       - when: always
stampede-baseline:
  # For Rust, use rust:bookworm. For Go, use golang:bookworm and the variable GOTOOLCHAIN: auto.
  image: debian:12
  needs: []
  inherit:
    default: [tags]  # not your before_script or services
  rules:
    - if: $CI_PIPELINE_SOURCE == "merge_request_event"
  variables:
    DEBIAN_FRONTEND: noninteractive
    GIT_DEPTH: "0"  # for the merge base
    GIT_SUBMODULE_STRATEGY: recursive
    PACKAGES: python3  # what your project needs besides Stampede
    PROJECT: .  # the directory that has pull-request.sh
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
    - sh "$PROJECT/pull-request.sh" "$CI_MERGE_REQUEST_DIFF_BASE_SHA"
  artifacts:
    when: always
    paths: [$PROJECT/stampede-findings]
