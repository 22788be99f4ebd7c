# The manual of this action is in cmd/fauxkube/docs/ci.md. Inputs reach the script only as environment variables.
name: Fauxkube
description: Run fauxkube drill or fauxkube test, compare with the pull request's base or with a baseline, and upload the page.
inputs:
  command:
    description: test or drill.
    default: test
  args:
    description: The arguments of the command, one on each line. No shell reads them. Without an input among them, the command reads fauxkube.yaml.
    default: ""
  from:
    description: The revision or folder with the old version. auto is the base of the pull request. If it is empty, there is none.
    default: auto
  download:
    description: If it is true, a drill gets remote charts and git repositories with the runner's helm and git.
    default: "false"
  name:
    description: Names the artifact and the baseline. Each use of the action in a repository needs a name of its own.
    default: fauxkube
  baseline-branch:
    description: The branch whose tests write the baseline for jobs without an old version. If it is empty, there is no baseline.
    default: ${{ github.event.repository.default_branch }}
  threshold:
    description: How much worse than the baseline a metric may be, such as 25%.
    default: ""
  program:
    description: The path of a fauxkube program. If it is empty, the action builds the program from its own commit.
    default: ""
outputs:
  results:
    description: The folder with report.html, report.json, junit.xml and report.sarif.
    value: ${{ steps.prepare.outputs.results }}
runs:
  using: composite
  steps:
  - id: prepare
    shell: bash
    run: bash "$GITHUB_ACTION_PATH/action.sh" prepare
    env:
      INPUT_COMMAND: ${{ inputs.command }}
      INPUT_NAME: ${{ inputs.name }}
      INPUT_BASELINE_BRANCH: ${{ inputs.baseline-branch }}
      INPUT_PROGRAM: ${{ inputs.program }}

  - id: built
    if: inputs.program == ''
    uses: actions/cache/restore@v6
    with:
      path: ${{ steps.prepare.outputs.program }}
      key: ${{ steps.prepare.outputs.program-key }}
  - if: inputs.program == '' && steps.built.outputs.cache-hit != 'true'
    shell: bash
    run: bash "$GITHUB_ACTION_PATH/action.sh" build
    env:
      PROGRAM: ${{ steps.prepare.outputs.program }}
  - if: inputs.program == '' && steps.built.outputs.cache-hit != 'true'
    uses: actions/cache/save@v6
    with:
      path: ${{ steps.prepare.outputs.program }}
      key: ${{ steps.prepare.outputs.program-key }}

  - if: steps.prepare.outputs.mode == 'compare'
    uses: actions/cache/restore@v6
    with:
      path: ${{ steps.prepare.outputs.baseline }}
      key: ${{ steps.prepare.outputs.baseline-key }}${{ github.run_id }}-${{ github.run_attempt }}
      restore-keys: ${{ steps.prepare.outputs.baseline-key }}
  - shell: bash
    run: bash "$GITHUB_ACTION_PATH/action.sh" run
    env:
      INPUT_COMMAND: ${{ inputs.command }}
      INPUT_ARGS: ${{ inputs.args }}
      INPUT_FROM: ${{ inputs.from }}
      INPUT_DOWNLOAD: ${{ inputs.download }}
      INPUT_THRESHOLD: ${{ inputs.threshold }}
      BASE_SHA: ${{ github.event.pull_request.base.sha || github.event.merge_group.base_sha }}
      PROGRAM: ${{ steps.prepare.outputs.program }}
      RESULTS: ${{ steps.prepare.outputs.results }}
      BASELINE: ${{ steps.prepare.outputs.baseline }}
      BASELINE_MODE: ${{ steps.prepare.outputs.mode }}
  - if: steps.prepare.outputs.mode == 'write'
    uses: actions/cache/save@v6
    with:
      path: ${{ steps.prepare.outputs.baseline }}
      key: ${{ steps.prepare.outputs.baseline-key }}${{ github.run_id }}-${{ github.run_attempt }}

  - if: always() && steps.prepare.outcome == 'success'
    uses: actions/upload-artifact@v7
    with:
      name: ${{ inputs.name }}
      path: ${{ steps.prepare.outputs.results }}
      overwrite: true
