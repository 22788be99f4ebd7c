# For editors, and for .ci/lint-new, which `make lint` runs on the code that is new since 8ec1a8b.
version: "2"
run:
  build-tags: [long, kustomize_disable_go_plugin_support]
  relative-path-mode: wd
linters:
  default: none
  enable: [govet, staticcheck, ineffassign, unused, errorlint, errcheck, misspell]
  settings:
    staticcheck:
      checks: [all, -SA1019, -ST1000, -ST1003, -ST1005, -ST1016, -ST1020, -ST1021, -ST1022, -QF1001, -QF1008, -QF1012]
  exclusions:
    # errcheck accepts unchecked calls of Close, Flush, os.Remove and fmt.Fprint.
    presets: [std-error-handling]
issues:
  max-issues-per-linter: 0
  max-same-issues: 0
formatters:
  enable: [gofmt]
