# For a tag such as v0.1.0: builds the packages for Debian 12 and 13 and the wheel, tries each in a bare container, and
# attaches them to a draft of the release.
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
    container: ${{ matrix.image }}
    timeout-minutes: 90
    strategy:
      matrix:
        include:
          - {image: "debian:12", name: debian12}
          - {image: "debian:13", name: debian13}
    steps:
      - name: Install git and make
        run: apt-get update -qq && apt-get install -y -qq --no-install-recommends ca-certificates git make
      - uses: actions/checkout@v6
      - run: make deb
      - name: Collect the packages, which must have the version of the tag
        run: |
          version=${GITHUB_REF_NAME#v}
          mkdir packages
          for file in build/package/stampede_"$version"_*.deb build/package/stampede-dev_"$version"_*.deb; do
            cp "$file" "packages/$(basename "$file" .deb).${{ matrix.name }}.deb"
          done
      - name: Build the wheel, with the older glibc
        if: matrix.name == 'debian12'
        run: make wheel && cp build/wheel/stampede_sim-"${GITHUB_REF_NAME#v}"-*.whl packages
      - uses: actions/upload-artifact@v7
        with:
          name: ${{ matrix.name }}
          path: packages

  try:
    needs: build
    runs-on: ubuntu-latest
    container: debian:${{ matrix.debian }}
    env:
      DEBIAN: ${{ matrix.debian }}
    timeout-minutes: 20
    strategy:
      matrix:
        debian: [12, 13]
        install:
          - apt-get install -y -qq --no-install-recommends ./*.debian"$DEBIAN".deb
          - python3 -m venv /venv && /venv/bin/pip install --no-index ./*.whl
    steps:
      - uses: actions/download-artifact@v8
        with:
          merge-multiple: true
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
          merge-multiple: true
      - run: sha256sum ./*.deb ./*.whl >SHA256SUMS
      - run: gh release create "$GITHUB_REF_NAME" --draft --verify-tag --generate-notes ./*.deb ./*.whl SHA256SUMS
        env:
          GH_TOKEN: ${{ github.token }}
          GH_REPO: ${{ github.repository }}
