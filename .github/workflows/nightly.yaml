name: nightly
on:
  schedule: [{cron: "17 2 * * *"}]
  workflow_dispatch:
permissions: {contents: read}
jobs:
  long:
    uses: ./.github/workflows/long.yaml

  hunt:
    runs-on: ubuntu-latest
    timeout-minutes: 300
    strategy:
      fail-fast: false
      matrix: {shard: [1, 2, 3, 4]}
    steps:
    - uses: actions/checkout@v7
    - uses: actions/setup-go@v7
      with: {go-version: "1.26", check-latest: true}
    - run: make
    # Each run of the workflow has 100 seeds that no earlier run had. The two bugs are Kubernetes' own.
    - name: Hunt over the library
      env: {SHARD: "${{ matrix.shard }}"}
      run: |
        first=$((GITHUB_RUN_NUMBER * 100 + 10000))
        bin/fauxkube hunt scenarios/library --seeds "$first-$((first + 99))" --ignore stale-endpoints --ignore leaked-replicaset \
          --shard "$SHARD/4" --part "$SHARD.part"
    - uses: actions/upload-artifact@v7
      with: {name: "part-${{ matrix.shard }}", path: "*.part", overwrite: true}

  verdict:
    needs: hunt
    if: ${{ !cancelled() }} # The merge names a shard that is missing.
    runs-on: ubuntu-latest
    timeout-minutes: 300
    steps:
    - uses: actions/checkout@v7
    - uses: actions/setup-go@v7
      with: {go-version: "1.26", check-latest: true}
    - run: make
    - uses: actions/download-artifact@v8
      with: {pattern: "part-*", path: parts, merge-multiple: true}
    - run: bin/fauxkube merge parts/*.part --stories 3 --out found --junit junit.xml
    - uses: actions/upload-artifact@v7
      if: always()
      with:
        name: hunt
        overwrite: true
        path: |
          found
          junit.xml
