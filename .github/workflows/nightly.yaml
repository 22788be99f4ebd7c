name: nightly
on:
  schedule: [{cron: "17 2 * * *"}]
  workflow_dispatch:
permissions: {contents: read}
jobs:
  long:
    uses: ./.github/workflows/long.yaml

  # Only data is read from the other repositories. Nothing of theirs is built or run.
  published:
    runs-on: ubuntu-latest
    timeout-minutes: 90
    steps:
    - uses: actions/checkout@v7
    - uses: actions/checkout@v7
      with:
        repository: hkust-adsl/kubernetes-scheduler-simulator
        ref: 8f3d6417353c5083c6d56617f255fadd8dc306bc
        sparse-checkout: /data/csv/
        sparse-checkout-cone-mode: false
        path: bin/published/openb
        persist-credentials: false
    - uses: actions/checkout@v7
      with:
        repository: DIR-LAB/deep-batch-scheduler
        ref: cd433e3d62a01705f255bd48cb55b393862800e7
        sparse-checkout: /data/lublin_256.swf
        sparse-checkout-cone-mode: false
        path: bin/published/lublin
        persist-credentials: false
    - uses: actions/checkout@v7
      with:
        repository: kubernetes/perf-tests
        ref: 4b3415444f4c62406d508539732abee3eadd3aa8
        sparse-checkout: /clusterloader2/testing/
        sparse-checkout-cone-mode: false
        path: bin/published/perf-tests
        persist-credentials: false
    - uses: actions/checkout@v7
      with:
        repository: kube-burner/kube-burner
        ref: bfb5794af1da5ca599d88bb591d4306e18ac746f
        sparse-checkout: /examples/workloads/
        sparse-checkout-cone-mode: false
        path: bin/published/kube-burner
        persist-credentials: false
    - uses: actions/checkout@v7
      with:
        repository: kubernetes/kubernetes
        ref: v1.38.0
        sparse-checkout: /test/integration/scheduler_perf/
        sparse-checkout-cone-mode: false
        path: bin/published/kubernetes
        persist-credentials: false
    - uses: actions/setup-go@v7
      with: {go-version: "1.27", check-latest: true}
    - run: make published
      env:
        FAUXKUBE_OPENB_TRACES: ${{ github.workspace }}/bin/published/openb/data/csv
        LUBLIN_SWF: ${{ github.workspace }}/bin/published/lublin/data/lublin_256.swf
        CLUSTERLOADER2: ${{ github.workspace }}/bin/published/perf-tests/clusterloader2
        KUBE_BURNER_WORKLOADS: ${{ github.workspace }}/bin/published/kube-burner/examples/workloads
        SCHEDULER_PERF: ${{ github.workspace }}/bin/published/kubernetes/test/integration/scheduler_perf

  hunt:
    runs-on: ubuntu-latest
    timeout-minutes: 300
    strategy:
      fail-fast: false
      matrix: {shard: [1, 2, 3, 4]}
    steps:
    - uses: actions/checkout@v7
    - uses: actions/setup-go@v7
      with: {go-version: "1.27", check-latest: true}
    - run: make
    # Each run of the workflow has 200 seeds that no earlier run had, one block for each shard. The ignored bugs are Kubernetes' own.
    - name: Hunt over the library
      env: {SHARD: "${{ matrix.shard }}"}
      run: |
        first=$((GITHUB_RUN_NUMBER * 200 + 10001))
        bin/fauxkube hunt scenarios/library --seeds "$first-$((first + 199))" --ignore stale-endpoints --ignore leaked-replicaset \
          --ignore stale-claim --ignore daemonset-flood --ignore lost-sandbox --shard "$SHARD/4" --part "$SHARD.part"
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
      with: {go-version: "1.27", check-latest: true}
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
