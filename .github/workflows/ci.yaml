name: ci
on:
  push: {branches: [main]}
  pull_request:
permissions: {contents: read}
jobs:
  test:
    runs-on: ubuntu-latest
    timeout-minutes: 90
    steps:
    - uses: actions/checkout@v7
      with: {fetch-depth: 0} # golangci-lint compares with the last release.
    - uses: actions/setup-go@v7
      with: {go-version: "1.27", check-latest: true}
    - uses: mamba-org/setup-micromamba@v3 # It installs helm.
    - run: .ci/run
    # The library's scenarios show up in the run's summary.
    - uses: ./.github/actions/fauxkube
      with:
        program: bin/fauxkube
        baseline-branch: "" # Each commit is another build, whose figures may differ.
        from: "" # The library's scenarios may change their figures on purpose.
        args: |
          scenarios/library
          --timeout=10m
    - run: bin/fauxkube verify quickstart --seeds 1-3
