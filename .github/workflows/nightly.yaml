name: nightly
on:
  schedule: [{cron: "17 2 * * *"}]
  workflow_dispatch:
permissions: {contents: read}
jobs:
  hunt:
    runs-on: ubuntu-latest
    timeout-minutes: 300
    strategy:
      fail-fast: false
      matrix: {shard: [1, 2, 3, 4]}
    steps:
    - uses: actions/checkout@v4
    - uses: actions/setup-go@v5
      with: {go-version-file: go.mod}
    - run: make
    # Each run of the workflow has 100 seeds that no earlier run had. The two bugs are Kubernetes' own.
    - name: Hunt over the library
      env: {SHARD: "${{ matrix.shard }}"}
      run: |
        first=$((GITHUB_RUN_NUMBER * 100 + 10000))
        bin/fauxkube hunt scenarios/library --seeds "$first-$((first + 99))" --shard "$SHARD/4" --stories 3 \
          --ignore stale-endpoints --ignore leaked-replicaset --out found --junit junit.xml
    - uses: actions/upload-artifact@v4
      if: always()
      with:
        name: hunt-${{ matrix.shard }}
        path: |
          found
          junit.xml
