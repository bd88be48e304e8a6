name: Prepare
description: Lets git read the checkout, and brings back what ccache and lint remember.

inputs:
  cache:
    description: The name of this job's cache. Every job also gets that of the latest build.
    required: true

runs:
  using: composite
  steps:
    - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      shell: sh
    - uses: actions/setup-node@v6  # the tests in a browser need a later Node.js than Debian's
      with:
        node-version: 22
    - uses: actions/cache@v5
      with:
        path: ~/.cache
        key: ${{ inputs.cache }}.${{ github.sha }}
        restore-keys: ${{ inputs.cache }}.
    - if: inputs.cache != 'build'
      uses: actions/cache/restore@v5
      with:
        path: ~/.cache
        key: build.${{ github.sha }}
        restore-keys: build.
