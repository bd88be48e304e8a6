# Fails for a bug that a pull request adds, and lists what it changes. See pull-request.sh.
# Choose Stampede's repository and version in .github/actions/stampede/action.yml.
name: pull request

on:
  pull_request:
  # A cache that one pull request saves is hidden from the others, so the default branch fills it.
  push:

permissions:
  contents: read

env:
  DEBIAN_FRONTEND: noninteractive
  # If the project is in a subdirectory, name it in each workflow, and move .github to the repository's root.
  PROJECT: .

jobs:
  baseline:
    if: github.event_name == 'pull_request' || github.ref_name == github.event.repository.default_branch
    runs-on: ubuntu-latest
    container: project-container
    steps:
      - run: apt-get update -qq && apt-get install -y -qq ca-certificates project-packages
      - uses: actions/checkout@v6
        with:
          fetch-depth: 0  # for the merge base
          submodules: recursive
      - uses: ./.github/actions/stampede
      - if: github.event_name == 'pull_request'
        run: |
          git config --global --add safe.directory '*'
          sh "$PROJECT/pull-request.sh" "origin/$GITHUB_BASE_REF"
      - uses: actions/upload-artifact@v7
        if: always() && github.event_name == 'pull_request'
        with:
          name: stampede-findings
          path: ${{ env.PROJECT }}/stampede-findings
