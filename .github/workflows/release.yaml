name: release
on:
  push: {tags: ["v*"]}
permissions: {contents: read}
jobs:
  long:
    uses: ./.github/workflows/long.yaml

  dist:
    runs-on: ubuntu-latest
    timeout-minutes: 150
    steps:
    - uses: actions/checkout@v7
      with: {fetch-depth: 0, persist-credentials: false} # Go takes the version from the tags.
    - uses: actions/setup-go@v7
      with: {go-version: "1.27", check-latest: true, cache: false} # The newest patch release has the security fixes.
    - uses: mamba-org/setup-micromamba@v3 # It installs helm.
    - run: .ci/run
    - run: make dist
    # Go ignores a tag that is not a version of this module, such as v1.2 or v2.0.0.
    - run: test -f "dist/fauxkube_${GITHUB_REF_NAME}_linux_amd64.tar.gz"
    - name: Run the image
      run: |
        docker load --input "dist/fauxkube_${GITHUB_REF_NAME}_linux_amd64.image.tar"
        docker run --rm "fauxkube:$GITHUB_REF_NAME" run quickstart --html report.html
    - uses: actions/upload-artifact@v7
      with: {name: dist, path: dist, compression-level: 0}

  try:
    needs: dist
    strategy:
      fail-fast: false
      matrix:
        include:
        - {runner: ubuntu-latest, unpack: "tar -xzf dist/*_linux_amd64.tar.gz"}
        - {runner: macos-latest, unpack: "tar -xzf dist/*_darwin_arm64.tar.gz"}
        - {runner: windows-latest, unpack: "7z x dist/*_windows_amd64.zip"}
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 15
    defaults: {run: {shell: bash}}
    steps:
    - uses: actions/download-artifact@v8
      with: {name: dist, path: dist}
    - run: ${{ matrix.unpack }}
    - run: |
        ./fauxkube --version
        ./fauxkube init --examples
        ./fauxkube test quickstart scenarios/examples
        ./fauxkube hunt -f scenarios/examples/shop.yaml --seeds 2

  publish:
    needs: [try, long]
    runs-on: ubuntu-latest
    timeout-minutes: 15
    permissions: {contents: write}
    steps:
    - uses: actions/download-artifact@v8
      with: {name: dist, path: dist}
    - run: cd dist && sha256sum --check checksums.txt
    - run: gh release create "$GITHUB_REF_NAME" dist/* --repo "$GITHUB_REPOSITORY" --verify-tag --draft --generate-notes
      env: {GH_TOKEN: "${{ github.token }}"}
