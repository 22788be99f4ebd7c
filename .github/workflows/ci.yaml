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
    - uses: actions/checkout@v4
      with: {fetch-depth: 0} # golangci-lint compares with the last release.
    - uses: actions/setup-go@v5
      with: {go-version-file: go.mod}
    - run: .ci/run
    # The library's scenarios show up in the run's summary.
    - run: bin/fauxkube test scenarios/library --junit junit.xml --timeout 10m
    - run: bin/fauxkube verify quickstart --seeds 1-3
    - uses: actions/upload-artifact@v4
      if: always()
      with: {name: junit, path: junit.xml, if-no-files-found: ignore}
