# For a tag such as v0.1.0: builds the Debian packages and the wheel, tries each in a bare container, and attaches them to
# a draft of the release.
name: Release

on:
  push:
    tags: ["v*"]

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
      - name: Install git and make
        run: apt-get update -qq && apt-get install -y -qq --no-install-recommends ca-certificates git make
      - uses: actions/checkout@v6
      - run: make deb wheel
      - name: Collect the packages, which must have the version of the tag
        run: |
          version=${GITHUB_REF_NAME#v}
          mkdir packages
          cp build/package/stampede_"$version"_*.deb build/package/stampede-dev_"$version"_*.deb \
            build/wheel/stampede_sim-"$version"-*.whl packages
      - uses: actions/upload-artifact@v7
        with:
          name: packages
          path: packages

  try:
    needs: build
    runs-on: ubuntu-latest
    container: debian:12
    timeout-minutes: 20
    strategy:
      matrix:
        install:
          - apt-get install -y -qq --no-install-recommends ./*.deb
          - python3 -m venv /venv && /venv/bin/pip install --no-index ./*.whl
    steps:
      - uses: actions/download-artifact@v8
        with:
          name: packages
      - run: apt-get update -qq && apt-get install -y -qq --no-install-recommends python3-venv
      - run: ${{ matrix.install }}
      - name: Find the planted bug of a new project
        run: |
          export PATH="/venv/bin:$PATH"
          stampede new store --language python
          cd store
          stampede hunt --node "python3 node.py" --defect answers-before-sync --expect-finding

  publish:
    needs: try
    runs-on: ubuntu-latest
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@v8
        with:
          name: packages
      - run: sha256sum ./*.deb ./*.whl >SHA256SUMS
      - run: gh release create "$GITHUB_REF_NAME" --draft --verify-tag --generate-notes ./*.deb ./*.whl SHA256SUMS
        env:
          GH_TOKEN: ${{ github.token }}
          GH_REPO: ${{ github.repository }}
