# Everything that this file needs besides Go, git and make comes from the Go module proxy.

GO ?= go

# All targets build with the same flags, so that they share one build cache. A GOFLAGS in the environment replaces the one in Go's
# configuration file, so begin with what is in effect.
# TAGS keeps package plugin out of kustomize. Fauxkube loads no plugin, and with that package the linker keeps 30 MB of unused code.
TAGS = kustomize_disable_go_plugin_support
# Debug data slows down the compiler and the linker. Stack traces and profiles do not need it. For a debugger, use go build.
OWN_FLAGS = -tags=$(TAGS) -gcflags=all=-dwarf=false -ldflags=-s
override GOFLAGS := $(OWN_FLAGS) $(filter-out -trimpath $(OWN_FLAGS),$(shell $(GO) env GOFLAGS)) -trimpath
export GOFLAGS
# The compiler is faster if it collects garbage less often. GOGC is not exported, because it would change what `make bench` measures.
BUILD = GOGC=400 $(GO) build
# The commands that tests run must not write annotations and summaries on GitHub's runners.
unexport GITHUB_ACTIONS GITHUB_STEP_SUMMARY

# The seed of the property tests, so that `make test` says the same twice. `make check-long` draws its own.
SEED ?= 1
# The comparison of controllers. cluster/oracle/controllers/mutexes_test.go says what the flags are for.
CONTROLLERS = -ldflags=-checklinkname=0 ./controllers
# What `make test` and `make lint-packages` check.
PACKAGES = ./...
PROPERTIES = $(shell $(GO) list -f '{{$$p := .ImportPath}}{{range .TestImports}}{{if eq . "pgregory.net/rapid"}}{{$$p}} {{end}}{{end}}{{range .XTestImports}}{{if eq . "pgregory.net/rapid"}}{{$$p}} {{end}}{{end}}' $(PACKAGES))
# Each case of these property tests runs a whole cluster. `make test` tries CLUSTER_CHECKS of them, and `make check-long` at least 100.
CLUSTER_PROPERTIES = $(shell $(GO) list ./cluster ./scenarios/hunt ./scenarios/hunttest ./scenarios/observe \
  ./scenarios/internal/selftest/generated)
CLUSTER_CHECKS = 10

# The program, stripped as in a release, has at most so many bytes, and imports none of FORBIDDEN.
# client-go's scheme adds 46 packages to each build. `make bench` limits the time that the program takes to start.
MAX_BYTES = 130000000
FORBIDDEN = ^k8s.io/(kubernetes|kubectl|client-go/kubernetes/scheme)(/|$$)

# TEST is go test, and records skipped tests in SKIPPED. It collects garbage as rarely as the program does. lint has run vet.
SKIPPED = $(CURDIR)/bin/tools/skipped.txt
LIST_SKIPPED = if [ -s $(SKIPPED) ]; then echo "Skipped:"; sort -u $(SKIPPED) | sed 's/^/  /'; fi
TEST = GOGC=400 $(CURDIR)/bin/tools/testrun $(SKIPPED) $(GO) test -vet=off -timeout 30m
# LONG_TEST adds the tests behind the build tag "long", and lets property tests draw their seeds. VERBOSE_TEST also prints what they log.
LONG_FLAGS = -count 1 -tags long,$(TAGS) -timeout 1h
LONG_TEST = $(TEST) $(LONG_FLAGS)
VERBOSE_TEST = GOGC=400 $(GO) test -v -vet=off $(LONG_FLAGS)
SUBMAKE = $(MAKE) --no-print-directory
# EACH makes the targets that follow it, even if one fails, and ends with a summary.
EACH = MAKE='$(MAKE)' .ci/each

.PHONY: build test test-modules tools race lint deadcode vulncheck api api-append bench bench-go golden mutants fuzz check-long check-pages oracle real-plane accuracy refit measure clean

build: ## bin/fauxkube
	$(BUILD) -o bin/ ./cmd/fauxkube

.PHONY: help
help: ## this list
	@awk -F ':.* ## ' '/^[a-z-]+:.* ## / { printf "%-31s %s\n", $$1, $$2 }' Makefile

.PHONY: demo
demo: build ## a first result
	bin/fauxkube run scenarios/demo/demo.yaml --html bin/demo.html
	@cat scenarios/demo/next.txt

.PHONY: dist installed workflows

# The files of a release in dist/, from the commit that is checked out. TARGETS chooses platforms, as in TARGETS="linux/amd64 darwin/arm64".
dist: ## the files of a release, in dist/
	GO=$(GO) $(GO) run -C cmd/internal/dist . -out '$(CURDIR)/dist' $(TARGETS)

# The commit that is checked out, as users get it: the README's commands from an archive and after go install, the recipe for a plugin,
# and the manual's Go samples in a user's module. RUN chooses tests, as in RUN=Samples.
installed: ## the README's commands after installing from an archive and with go install
	GOGC=400 $(GO) test -C cmd/internal/dist -count 1 -v -tags long,$(TAGS) -timeout 1h -run '$(RUN)' .

# The workflows and the script of the action. Unless WORKFLOW_TOOLS is a folder with actionlint and shellcheck, micromamba installs them
# from conda-forge.
WORKFLOW_TOOLS ?= $(CURDIR)/bin/tools/workflows/bin
workflows: ## actionlint and shellcheck on the workflows and scripts; needs micromamba
	test -x $(WORKFLOW_TOOLS)/actionlint || micromamba create -y -p $(dir $(WORKFLOW_TOOLS)) -c conda-forge actionlint shellcheck
	$(WORKFLOW_TOOLS)/actionlint -shellcheck $(WORKFLOW_TOOLS)/shellcheck
	$(WORKFLOW_TOOLS)/shellcheck .github/actions/*/*.sh .ci/each .ci/more-tests .ci/run .ci/timed scenarios/controllers/build

.PHONY: test-more test-changed test-times test-packages lint-packages

# The tests of the main module, except those in .ci/more-tests.txt. It ends with a list of those that were skipped.
test: ## the tests of the main module, except those in .ci/more-tests.txt
	@rm -f $(SKIPPED)
	@$(SUBMAKE) test-packages CHOICE=-skip EXCEPT='$(MORE_PACKAGES)'

MORE_PACKAGES = $(shell grep '^\./' .ci/more-tests.txt)
test-more: ## the slow tests in .ci/more-tests.txt, which other tests overlap
	@packages=$$(GO=$(GO) .ci/more-tests packages) || exit 2; status=0; \
	$(SUBMAKE) test-packages CHOICE=-run PACKAGES="$$packages" LIST_SKIPPED=: || status=1; \
	$(SUBMAKE) test-packages PACKAGES='$(MORE_PACKAGES)' || status=1; \
	exit $$status

# All tests and linters for the packages that differ from BASE. Of the packages that import them, it tests only the one
# that renders stored results.
BASE ?= $(if $(shell git rev-parse -q --verify origin/main),origin/main,main)
test-changed: ## tests and linters for what differs from origin/main, or from BASE
	@rm -f $(SKIPPED)
	@packages=$$($(GO) run ./cmd/internal/changed '$(BASE)') || exit 2; \
	if [ -z "$$packages" ]; then echo "No package differs from $(BASE)."; exit 0; fi; \
	$(SUBMAKE) --keep-going test-packages lint-packages PACKAGES="$$packages"

# Writes all generated files anew: tables, the manual's reference pages and samples, golden files, and what is taken from Kubernetes' code.
# Read the diff afterwards. Files that the program embeds come first. The last two lines take minutes when they first build Kubernetes.
# The guides that need other programs are rewritten by their own tests, as in `UPDATE_SCRIPTS=1 make long-meter`.
GENERATE = UPDATE_SCRIPTS=1 $(TEST) -count 1
SCRIPTS_WITH_GOLDENS = $(shell cd cmd/fauxkube/cli/testdata/script && grep -l '^cmp ' *.txtar | sed 's/.txtar$$//' | paste -s -d '|' -)
.PHONY: generate
generate: tools ## all generated files anew: golden files, samples and lists of the manual, schemas
	$(GENERATE) ./sim ./scenarios/dump/twin/synthetic/write -run '^(TestNormalTable|TestTheExampleClusterIsCurrent)$$'
	$(GENERATE) ./reports/... ./cmd/fauxkube/internal/screens
	$(GENERATE) ./cmd/fauxkube/cli -run '^(TestReferenceOf.*|TestTableOfWhatIsSimulated)$$'
	$(GENERATE) ./cluster ./scenarios/inputs/kubectl ./scenarios/observe/runlog ./cmd/fauxkube/internal/importer \
	  -run '^(TestConversations|TestLook|TestGolden|TestTheFieldsInWhichAMarkerSurvives)$$'
	$(GENERATE) ./cmd/fauxkube/cli -run '^TestDocumented(.*Works|OutputIsPrinted)$$|^TestScripts$$/^($(SCRIPTS_WITH_GOLDENS))$$'
	cd cluster/oracle && $(GENERATE) ./validation -run '^TestManifests$$'
	cd cluster/oracle && $(GENERATE) ./schemas -run '^TestSchemasMatchUpstream$$'

# The processor time in which `make test` compiles, links and runs each package. Packages in Go's build cache are not compiled again.
TIMES = $(CURDIR)/bin/tools/times.txt
test-times: ## make test, and then the processor time of each package; needs bash
	@rm -f $(TIMES)
	@$(SUBMAKE) test TEST_FLAGS="-toolexec '$(CURDIR)/.ci/timed $(TIMES)' -exec '$(CURDIR)/.ci/timed $(TIMES)'"
	@.ci/timed $(TIMES)

# Tests PACKAGES, but not those in EXCEPT. CHOICE is -skip or -run, for the single tests in .ci/more-tests.txt.
# There are three groups, because a test program refuses flags that it does not know.
test-packages: tools ## the tests of the packages that you name, as in PACKAGES=./sim/...
	@$(call TEST_GROUPS,$(or $(TESTED),$(error no package to test in $(PACKAGES))),$(PROPERTIES),$(CLUSTER_PROPERTIES))
TESTED = $(filter-out $(if $(EXCEPT),$(shell $(GO) list $(EXCEPT))),$(shell $(GO) list -e $(PACKAGES)))
TEST_GROUPS = status=0; \
  $(call TEST_GROUP,$(filter-out $2 $3,$1)) \
  $(call TEST_GROUP,$(filter-out $3,$(filter $2,$1)),-rapid.seed=$(SEED)) \
  $(call TEST_GROUP,$(filter $3,$1),-rapid.seed=$(SEED) -rapid.checks=$(CLUSTER_CHECKS)) \
  $(LIST_SKIPPED); exit $$status
TEST_GROUP = $(if $1,$(TEST) $(TEST_FLAGS) $(if $(CHOICE),$(CHOICE) "$$(.ci/more-tests pattern)") $1 $2 || status=1;)

.PHONY: skipped
skipped:
	@$(LIST_SKIPPED)

# The tests of the modules that build controller-runtime and go-containerregistry.
test-modules: tools ## the tests of scenarios/operatortest and cmd/internal/dist
	$(GO) vet -tags fauxkube_mutexes ./cluster/hosting/guest
	cd cmd/internal/dist && $(GO) vet -tags long . && $(TEST) .
	cd scenarios/operatortest && $(GO) vet -tags long,$(TAGS) ./... && $(TEST) ./envtest

tools:
	$(BUILD) -o bin/tools/ ./cmd/internal/testrun

# CONCURRENT prints the packages of the current module that start goroutines outside of their tests.
CONCURRENT = $(GO) list -f '{{range .GoFiles}}"{{$$.Dir}}/{{.}}" {{end}}' ./... | \
  xargs grep -lE '^[[:space:]]+go [[:alpha:]]|^[^/]*(errgroup\.|sync\.WaitGroup)' | sed -e "s|^$$PWD|.|" -e 's|/[^/]*$$||' | sort -u

# The race detector, on the packages that start goroutines. In cli and runtests it runs the tests of parallel runs and interrupts. It needs
# cgo, and so a C compiler.
race: tools ## the race detector on the packages that start goroutines; needs a C compiler
ifeq ($(shell $(GO) env CGO_ENABLED),1)
	$(TEST) -race $$($(CONCURRENT) | grep -vx ./cmd/fauxkube/cli) ./scenarios/servetest ./cluster/hosting/turns
	$(TEST) -race ./cmd/fauxkube/cli -run '^TestScripts$$/^(batch|drill)$$|^TestInterrupts$$'
	$(TEST) -race ./scenarios/internal/runtests -run '^(TestCancellingGivesAPartialReport|TestRunsSideBySideAreEqual)$$'
	cd scenarios/operatortest && $(TEST) -race $$($(CONCURRENT))
else
	@echo "race detector: NOT RUN, because cgo is off: install a C compiler" | tee -a $(SKIPPED)
endif

# What `make api` checks, the linters, and the program's imports and size.
lint: api build lint-packages ## make api, all linters, and the program's imports and size
	@packages=$$($(GO) list -deps ./cmd/fauxkube) || exit 1; \
	if echo "$$packages" | grep -E '$(FORBIDDEN)'; then echo "cmd/fauxkube must not import these"; exit 1; fi
	@bytes=$$(wc -c <bin/fauxkube$$($(GO) env GOEXE)) || exit 1; \
	if [ $$bytes -gt $(MAX_BYTES) ]; then echo "bin/fauxkube has $$bytes bytes, at most $(MAX_BYTES) are allowed"; exit 1; fi

# Formatting, vet, the rules of our own (determinism, imports, tidiness) and staticcheck; tests that run rarely included. Then
# golangci-lint on what is new since the release 8ec1a8b.
lint-packages: width ## the linters for PACKAGES; golangci-lint and make width need the git history
	@unformatted=$$(gofmt -l cmd sim cluster workloads scenarios reports 2>/dev/null); \
	if [ -n "$$unformatted" ]; then echo "run gofmt -w on:"; echo "$$unformatted"; exit 1; fi
	$(GO) vet -tags long,$(TAGS) $(PACKAGES)
	GOFLAGS='$(GOFLAGS) -tags=long,$(TAGS)' $(GO) run ./cmd/fauxlint $(PACKAGES)
	$(BUILD) -C .ci/golangci-lint -o $(CURDIR)/bin/tools/ honnef.co/go/tools/cmd/staticcheck
	bin/tools/staticcheck -tags long,$(TAGS) -checks inherit,-SA1019,-ST1005 $(PACKAGES)
	GO=$(GO) PACKAGES='$(PACKAGES)' .ci/lint-new $(SKIPPED)

# Lines of Go that are new or changed since the release 18a5da09 have at most 140 columns.
WIDTH_SINCE = 18a5da091199b08ad4cc91adba8dd2a96476d19c
.PHONY: width
width: ## that new lines of Go have at most 140 columns
	@mkdir -p $(dir $(SKIPPED)); \
	if git cat-file -e '$(WIDTH_SINCE)^{commit}' 2>/dev/null; then $(GO) run ./cmd/internal/widelines $(WIDTH_SINCE); \
	else echo "width of lines: NOT RUN, because this copy lacks commit 18a5da09: run git fetch --unshallow" | tee -a $(SKIPPED); fi

# Functions that no command and no test of the main module can reach. It needs 8 GB of memory.
# deadcode does not see these callers, so the lines that match REACHED_OTHERWISE are no failure:
# - Go compiles an example without output, but does not call it.
REACHED_OTHERWISE = -e 'example_test\.go:.* func: Example'
# - `fauxkube build` compiles this code into other programs.
REACHED_OTHERWISE += -e '^cluster/hosting/(guest/|traceback/|turns/|strict/strict\.go:)'
# - The module cluster/oracle calls these.
REACHED_OTHERWISE += -e '^cluster/internal/testcluster/volumes\.go:'
deadcode: ## that a command or a test reaches each function
	$(BUILD) -C .ci/golangci-lint -o $(CURDIR)/bin/tools/ golang.org/x/tools/cmd/deadcode
	GOOS=linux bin/tools/deadcode -test -tags long,$(TAGS) ./... >bin/tools/deadcode.txt
	@grep -vE $(REACHED_OTHERWISE) bin/tools/deadcode.txt; \
	if [ $$? != 1 ]; then echo "delete these functions, or test them if the manual shows them"; exit 1; fi

# Known vulnerabilities in code that the program can reach. VULNDB may be the file:// URL of a copy of Go's database.
VULNDB ?= https://vuln.go.dev
vulncheck: ## govulncheck on the program; reads Go's database from the network
	$(GO) run golang.org/x/vuln/cmd/govulncheck@v1.11.0 -db '$(VULNDB)' -tags $(TAGS) ./cmd/fauxkube

# The manual's Go code compiles, and the released commands, flags and routes are still there. See .ci/api/README.md.
api: ## that released commands, flags and routes are still there, and the manual's Go code compiles
	$(GO) test -vet=off ./cmd/fauxkube/docs
	$(GO) test -vet=off ./cmd/fauxkube/cli -run '^TestReleased(Commands|Routes)$$'

# Adds the new commands, flags and routes, and the manual's Go code, to the lists, as files RELEASE.txt. They must stay from then on.
RELEASE ?= next
api-append: api ## add what is new to the lists that make api checks
	$(GO) test -vet=off -count 1 ./cmd/fauxkube/docs -run '^TestReleasedGoCodeCompiles$$' -append-released $(RELEASE).txt
	$(GO) test -vet=off -count 1 ./cmd/fauxkube/cli -run '^TestReleased(Commands|Routes)$$' -append-released $(RELEASE).txt

# Compares the default rows of cmd/internal/speed/README.md, or ROWS, with the release cc1bcd9c, and fails if a row is too slow.
# The release is built from the git history, unless RELEASE_PROGRAM is a build of it.
bench: build ## the speed of this build against that of the last release
	GO=$(GO) $(GO) run ./cmd/internal/speed -release '$(RELEASE_PROGRAM)' $(ROWS)

# Fails if ten times the jobs, nodes or queues of a table cost more than 13 times as much, or jobs and nodes together 16.4 times.
long-growth: ## that ten times the jobs, nodes or queues of a table cost at most 13 times as much
	$(VERBOSE_TEST) ./scenarios/compare -run '^$$' -bench Growth -benchtime 1x

# Fails if ten times an ordinary input takes more than 13 times the time or memory. SHAPES chooses among those of cmd/internal/speed/README.md.
long-shapes: build ## that ordinary inputs of ten times the size take at most 13 times the time and memory
	GO=$(GO) $(GO) run ./cmd/internal/speed -growth $(SHAPES)

# Go's benchmarks of single parts, on one core.
bench-go: ## Go's benchmarks of single parts
	$(GO) test -run '^$$' -bench . -benchtime 2s -benchmem -cpu 1 -timeout 30m ./...

# Upstream's own code beside ours, in modules of their own so that nothing else depends on them: our scheduler and
# kube-scheduler on 300 random clusters (its first build takes about five minutes of CPU, later ones seconds), our store and
# etcd v3.7 over 100 random sequences of 100 operations (half a minute), our errors for invalid manifests and kube-apiserver's, the
# tables of kubectl get, and our controllers and kube-controller-manager's on 100 random cases, six for each kind.
oracle: tools ## the code of etcd, Kubernetes' control plane and kubectl beside ours
	cd cluster/etcd/oracle && $(GO) vet . && $(TEST) -count 1 . -rapid.seed=$(SEED)
	cd cluster/oracle && $(GO) vet ./... && $(TEST) -count 1 ./scheduler -rapid.checks=300 && $(TEST) -count 1 ./validation ./authorization ./printers ./schemas ./configs ./versions
	cd cluster/oracle && $(TEST) -count 1 ./proxy -rapid.checks=10000 -rapid.seed=$(SEED)
	cd cluster/oracle && $(TEST) -count 1 -tags mutexes,$(TAGS) $(CONTROLLERS) -rapid.checks=6 -rapid.seed=$(SEED)
	cd cluster/oracle && $(TEST) -count 1 ./calculator -rapid.checks=10000 -rapid.seed=$(SEED)

# import, fit and drains against a real etcd, kube-apiserver, controller manager and scheduler, on Linux. Unless REAL_PLANE is a folder
# with these programs, micromamba installs them from conda-forge.
REAL_PLANE ?= $(CURDIR)/bin/tools/real-plane/bin
INSTALL_REAL_PLANE = test -x $(REAL_PLANE)/kube-apiserver || micromamba create -y -p $(dir $(REAL_PLANE)) -c conda-forge kubernetes-server=1.34 etcd
real-plane: ## import, fit, drains and --on kubernetes against a real control plane; needs Linux and micromamba
	$(INSTALL_REAL_PLANE)
	FAUXKUBE_REAL_PLANE=$(abspath $(REAL_PLANE)) $(GO) test -count 1 -v -tags long,$(TAGS) -timeout 1h ./cmd/fauxkube/internal/realplane

# The time and memory that those programs and bin/fauxkube take for the same three workloads, as in cmd/fauxkube/docs/accuracy.md. It needs
# an idle machine for 15 minutes. ONLY is an expression that chooses among pods, roll-out and lost-node.
.PHONY: bench-peer
bench-peer: build ## three workloads on a real control plane and in Fauxkube; needs Linux and micromamba
	$(INSTALL_REAL_PLANE)
	$(BUILD) -o bin/tools/ ./cmd/internal/isolate
	FAUXKUBE_REAL_PLANE=$(abspath $(REAL_PLANE)) $(GO) test -count 1 -v -tags long,$(TAGS) -timeout 1h -exec $(CURDIR)/bin/tools/isolate \
	  ./cmd/fauxkube/internal/realplane -run '^TestPeer$$' -program $(CURDIR)/bin/fauxkube -only '$(ONLY)'

# Kubernetes' conformance tests against serve, and controller-runtime's tests against envtest, on Linux. They run in a network namespace with
# only the loopback interface. The first build takes about 15 minutes of processor time. The logs stay in bin/conformance.
CONFORMANCE = cmd/fauxkube/internal/conformance
.PHONY: conformance lint-conformance conformance-kubernetes conformance-controller-runtime
conformance: ## the next three; needs Linux
	@$(EACH) conformance-kubernetes conformance-controller-runtime lint-conformance

lint-conformance: ## golangci-lint on the suites of conformance tests
	SUITES=conformance GO=$(GO) .ci/lint-new

# ONLY is an expression that chooses tests by name.
conformance-kubernetes: build ## Kubernetes' conformance tests against serve
	$(BUILD) -o bin/tools/ ./cmd/internal/isolate
	$(BUILD) -C $(CONFORMANCE)/kubernetes -ldflags '-s -X k8s.io/component-base/version.gitVersion=v1.37.4' \
	  -o $(CURDIR)/bin/conformance/kubernetes/ ./suite ./kubectl
	$(GO) test -C $(CONFORMANCE)/kubernetes -count 1 -v -timeout 1h -exec $(CURDIR)/bin/tools/isolate . \
	  -program $(CURDIR)/bin/fauxkube -tools $(CURDIR)/bin/conformance/kubernetes -only '$(ONLY)'

conformance-controller-runtime: ## controller-runtime's tests against envtest
	$(GO) test -C $(CONFORMANCE)/controllerruntime -count 1 -v -tags long,$(TAGS) -timeout 1h . -keep $(CURDIR)/bin/conformance/controller-runtime

# Kueue, JobSet, Karpenter, the descheduler and kube-scheduler with scheduler-plugins in bin/controllers, and the manifests that their
# examples install. The first build takes about 15 minutes of processor time. PROJECTS chooses among them, as in PROJECTS=kueue.
CONTROLLERS_BIN = $(CURDIR)/bin/controllers
PROJECTS ?= kueue jobset karpenter descheduler scheduler-plugins
.PHONY: controllers lint-controllers
controllers: build ## build Kueue, JobSet, Karpenter, the descheduler and scheduler-plugins
	scenarios/controllers/build $(CURDIR)/bin/fauxkube $(CONTROLLERS_BIN) $(PROJECTS)

# Their examples and known bugs, and the speed of Kueue. See scenarios/controllers/README.md.
PROJECTS_TEST = $(VERBOSE_TEST) ./scenarios/internal/selftest/controllertests/projects -programs $(CONTROLLERS_BIN)
long-controllers: controllers ## that their examples hold and repeat, and that their known bugs show
	$(PROJECTS_TEST) -skip '$(KARPENTER_MODEL)' -bench . -benchtime 1x

KARPENTER_MODEL = ^TestTheModelIsCloseToTheRealKarpenter$$
long-karpenter: PROJECTS = karpenter
long-karpenter: controllers ## that the model of Karpenter is close to the real one on random scenarios
	$(PROJECTS_TEST) -run '$(KARPENTER_MODEL)'

lint-controllers: ## vet and golangci-lint on scenarios/controllers
	$(GO) vet -C scenarios/controllers ./...
	SUITES=controllers GO=$(GO) .ci/lint-new

# bin/kube-controller-manager and bin/kube-scheduler, for --control-plane. The first build takes about ten minutes of processor time.
# KUBERNETES_MOD=v1.38.mod chooses that version, and KUBERNETES_BIN another folder.
KUBERNETES_MOD ?= go.mod
KUBERNETES_BIN ?= $(CURDIR)/bin
.PHONY: kubernetes
kubernetes: build ## build kube-controller-manager and kube-scheduler for --control-plane
	cd cmd/kubernetes && version=$$($(GO) list -modfile $(KUBERNETES_MOD) -m -f '{{.Version}}' k8s.io/kubernetes) && \
	for program in kube-controller-manager kube-scheduler; do \
	  $(CURDIR)/bin/fauxkube build ./$$program -o $(KUBERNETES_BIN)/$$program -- \
	    -modfile $(KUBERNETES_MOD) \
	    -ldflags "-X k8s.io/component-base/version.gitVersion=$$version -X k8s.io/client-go/pkg/version.gitVersion=$$version" || exit 1; \
	done

# The library and generated scenarios with the models and with those programs, and what a small run costs with them.
BOTH_WAYS = $(VERBOSE_TEST) ./scenarios/internal/selftest/bothways
KUBERNETES_VERSION = $(patsubst %.mod,%,$(filter-out go.mod,$(KUBERNETES_MOD)))
long-kubernetes: kubernetes ## the library and random scenarios with the models and with those programs
	$(BOTH_WAYS) -programs $(KUBERNETES_BIN) -kubernetes '$(KUBERNETES_VERSION)'
	$(BOTH_WAYS) -programs $(KUBERNETES_BIN) -program $(CURDIR)/bin/fauxkube -run '^$$' -bench . -benchtime 1x
	$(if $(KUBERNETES_VERSION),,$(VERBOSE_TEST) ./cmd/fauxkube/cli -run TestDocumentedControlPlaneWorks -programs $(KUBERNETES_BIN))

.PHONY: lint-kubernetes
lint-kubernetes: ## golangci-lint on cmd/kubernetes
	SUITES=kubernetes GO=$(GO) .ci/lint-new

# etcd, NATS and their clients in bin/services, and the servers with known bugs. The first build takes about five minutes of processor time.
SERVICES_BIN = $(CURDIR)/bin/services
.PHONY: services hunt-services lint-services
services: build ## build etcd, NATS and their clients
	scenarios/services/build $(CURDIR)/bin/fauxkube $(SERVICES_BIN) etcd etcd-client etcd-3.5.0 nats nats-client nats-2.10.22 nats-2.10.23

# Those programs under faults, and the speed of three idle members of etcd. See scenarios/services/README.md.
long-services: services ## those programs under faults, with four of their known bugs
	cd scenarios/services && $(LONG_TEST) ./etcd/client ./nats/client
	cd scenarios/services && $(VERBOSE_TEST) . -bench . -benchtime 1x -program $(CURDIR)/bin/fauxkube -programs $(SERVICES_BIN)

# Hunts for one published bug, such as BUG=etcd-14370. It is not part of check-long, because hunts do not find each of them.
hunt-services: build ## hunt for one published bug, such as BUG=etcd-14370
	cd scenarios/services && $(VERBOSE_TEST) . -run '^TestAHuntFindsAPublishedBug$$' -bug $(or $(BUG),$(error set BUG, such as BUG=etcd-14370)) \
	  -program $(CURDIR)/bin/fauxkube -programs $(SERVICES_BIN)

lint-services: ## vet and golangci-lint on scenarios/services
	$(GO) vet -C scenarios/services -tags long,$(TAGS) ./...
	SUITES=services GO=$(GO) .ci/lint-new

# Simulated throughput and latency beside measured ones, as in cmd/fauxkube/docs/accuracy.md.
# It fails if an error exceeds the documented one, or if the fitted table does worse than the median real run. It also simulates figures
# that others have published.
ACCURACY_TEST = $(VERBOSE_TEST) ./cmd/fauxkube/internal/realplane/accuracy
accuracy: ## simulated throughput and latency against measured ones
	$(ACCURACY_TEST) -run '^(TestAccuracy|TestPublishedFigures)$$' -compare

# The rows of the cost table that fit the measurements for fitting.
refit: ## fit the cost table to the measurements
	$(ACCURACY_TEST) -run '^TestRefit$$' -rounds 3

# Adds measurements of the programs that `make real-plane` installs. It needs an idle machine for 20 minutes. On another machine than
# before, delete the old measurements first. The programs run in a network namespace with only the loopback interface.
# ONLY is an expression that chooses among fitting, validation, proxy, etcd and unpack. proxy needs root, iptables and nft, and unpack
# needs root and containerd.
measure: ## measure a real control plane; needs an idle machine
	$(INSTALL_REAL_PLANE)
	$(BUILD) -o bin/tools/ ./cmd/internal/isolate
	FAUXKUBE_REAL_PLANE=$(abspath $(REAL_PLANE)) $(GO) test -count 1 -v -tags long,$(TAGS) -timeout 1h -exec $(CURDIR)/bin/tools/isolate \
	  ./cmd/fauxkube/internal/realplane -run '^TestMeasure$$/$(if $(ONLY),($(ONLY)))' -recordings accuracy/testdata

# The comparisons with published results, on data that is not in this repository. FAUXKUBE_OPENB_TRACES, LUBLIN_SWF, CLUSTERLOADER2,
# KUBE_BURNER_WORKLOADS and SCHEDULER_PERF say where it is, as in .github/workflows/nightly.yaml. A skipped test fails.
# ONLY chooses tests by name.
PUBLISHED = ./workloads ./workloads/gpu/... ./scenarios/compare/alone ./scenarios/benchmark/clusterloader ./scenarios/benchmark/kubeburner
.PHONY: published
published: SKIPPED = $(CURDIR)/bin/tools/skipped-published.txt
published: tools ## the comparisons with published results, on data that is not in this repository
	@rm -f $(SKIPPED)
	@$(LONG_TEST) $(PUBLISHED) -run '$(ONLY)'; status=$$?; $(LIST_SKIPPED); \
	if [ -s $(SKIPPED) ]; then echo "make published fails because tests were skipped"; exit 1; fi; exit $$status

# The comparison with recordings of a real control plane: a table of what is equal, tolerated with a reason, different.
golden: ## recordings of a real control plane against the simulated one
	$(GO) test -count 1 -v -run '^TestGolden' -timeout 30m ./scenarios/internal/selftest/golden

# Bugs planted in the store, in watch caches, in informers, in controllers, scheduler and kubelets, one after the other, and who finds each:
# a table. One that nobody finds fails.
MUTANTS = ^(TestMutants|TestChecksFindTheirBugs)$$
mutants: ## planted bugs, and the check or hunt that finds each
	$(VERBOSE_TEST) ./scenarios/internal/selftest/mutants -run '$(MUTANTS)'

KNOWN_BUGS = ^TestKnownBugs$$
.PHONY: known-bugs
known-bugs: ## bugs that Kubernetes and etcd once had, and how soon a hunt finds each
	$(VERBOSE_TEST) ./scenarios/internal/selftest/mutants -run '$(KNOWN_BUGS)'

# Every decoder fed with anything, for FUZZTIME each. What it finds stays in testdata/fuzz, to be committed: every test run tries
# it again.
FUZZTIME ?= 30s
fuzz: ## every decoder with random input; commit what it leaves in testdata/fuzz
	@git grep --untracked -o '^func Fuzz[A-Za-z0-9_]*' -- '*_test.go' | sed 's|/[^/]*:func||' | { status=0; count=0; \
	  while read -r folder target; do echo "$$folder $$target"; count=$$((count + 1)); \
	    $(GO) test -C $$folder -vet=off -run '^$$' -fuzz "^$$target$$" -fuzztime $(FUZZTIME) -fuzzminimizetime 1s . </dev/null || status=1; \
	  done; test $$count -gt 0 && exit $$status; }

# What takes too long for every change. Keep each part under 30 minutes on two cores. The workflow long.yaml runs each as a job.
LONG = long-cluster long-commands long-scenarios long-drills long-library long-seeds long-generated long-figures long-heartbeats \
  long-silence long-hunts long-operators long-growth long-shapes long-kubernetes long-oracle long-oracle-scheduler long-oracle-controllers \
  mutants known-bugs fuzz accuracy check-pages installed workflows real-plane conformance-kubernetes conformance-controller-runtime \
  long-meter lint-conformance long-controllers long-karpenter lint-controllers lint-kubernetes long-services lint-services deadcode race
.PHONY: list-long $(filter long-%,$(LONG))
$(filter long-%,$(LONG)): tools
check-long: ## all parts of make list-long, which takes hours; choose some as in LONG='long-cluster fuzz'
	@rm -f $(SKIPPED)
	@$(EACH) $(LONG); status=$$?; $(LIST_SKIPPED); exit $$status

list-long: ## print the parts of make check-long
	@echo $(LONG)

# The targets up to long-silence, long-meter, mutants and known-bugs together run every test of the main module.
long-cluster: ## the tests of sim, cluster, workloads and reports, with new seeds
	$(LONG_TEST) ./sim/... ./cluster/... ./workloads/... ./reports/... -skip '$(METER)'

long-commands: ## the tests of cmd, with all scripts and samples
	$(LONG_TEST) ./cmd/... -skip '$(METER)'

long-scenarios: ## the tests of scenarios that no other part runs
	$(LONG_TEST) $$($(GO) list -tags long ./scenarios/... | grep -vE '/scenarios/(drill|library|internal/selftest/(generated|mutants))$$') \
	  -skip '$(MANY_SEEDS)|$(METER)'

# Programs from build --meter. The first run builds Go's compiler, and kube-scheduler with it.
METER = ^(TestMeterCounts|TestMeteredWorkTakesTime|TestMeteredScheduler|TestMeteredAccuracy|TestMeteringGuide)$$
long-meter: ## that metered programs repeat and take the time of their counts
	$(VERBOSE_TEST) -p 1 ./cluster/hosting/built ./scenarios/internal/selftest/controllertests/programs ./cmd/fauxkube/cli -run '$(METER)'

long-drills: ## the tests of scenarios/drill, with generated applications and changes
	$(LONG_TEST) ./scenarios/drill

long-library: ## the library's scenarios with more seeds
	$(LONG_TEST) ./scenarios/library

MANY_SEEDS = ^(TestTwoHundredSeedsRepeat|TestQuickstartSurvivesTheLossOfAnyControlPlaneMachine)$$
long-seeds: ## 200 seeds twice, and the loss of a control-plane host at each second of quickstart
	$(LONG_TEST) ./scenarios/internal/runtests -run '$(MANY_SEEDS)'

long-generated: ## that random scenarios repeat and recover
	$(LONG_TEST) ./scenarios/internal/selftest/generated -skip 'WithAndWithoutHeartbeats|^TestFigures'

long-figures: ## the figures of random scenarios against a second calculation and their definitions
	$(LONG_TEST) ./scenarios/internal/selftest/generated -run '^TestFigures' -rapid.checks=1000

long-heartbeats: ## that random scenarios have the same findings with and without heartbeats
	$(LONG_TEST) ./scenarios/internal/selftest/generated -run WithAndWithoutHeartbeats

# If RELEASE_PROGRAM is a build of f030d107, this also compares how soon they find them.
long-hunts: build ## that hunts find the weaknesses of thirteen applications, and none in their corrected versions
	$(VERBOSE_TEST) ./cmd/internal/huntbench -program $(CURDIR)/bin/fauxkube -release '$(RELEASE_PROGRAM)'

long-silence: ## that the checks find nothing without a planted bug, and that most known bugs need a fault
	$(LONG_TEST) ./scenarios/internal/selftest/mutants -skip '$(MUTANTS)|$(KNOWN_BUGS)'

long-operators: ## the tests of scenarios/operatortest, with the tutorial for operators
	cd scenarios/operatortest && $(LONG_TEST) ./...

long-oracle: ## make oracle with many more cases for etcd and validation, and the real kubectl
	cd cluster/etcd/oracle && $(LONG_TEST) .
	cd cluster/oracle && $(LONG_TEST) ./kubectl ./validation

# TestSpeed has a process of its own. It collects garbage before each measurement, and upstream's schedulers in the other tests leave
# tens of thousands of goroutines behind.
long-oracle-scheduler: ## the same for the scheduler
	cd cluster/oracle && $(LONG_TEST) ./scheduler -rapid.checks=10000 -skip '^TestSpeed$$'
	cd cluster/oracle && $(VERBOSE_TEST) ./scheduler -run '^TestSpeed$$' -speed

long-oracle-controllers: ## the same for the controllers
	cd cluster/oracle && $(LONG_TEST) -tags long,mutexes,$(TAGS) $(CONTROLLERS) -rapid.checks=300

# Each kind of page in a real browser, wide and narrow, light and dark. The pages and their screenshots stay in bin/pages. Unless Chromium
# or Chrome is on the PATH, or CHROMIUM names it, Debian's package is installed.
CHROMIUM ?= $(shell command -v chromium || command -v chromium-browser || command -v google-chrome)
check-pages: build ## each kind of HTML page in Chromium, which it installs if necessary
	@test -n "$(CHROMIUM)" || { sudo=$$(test "$$(id -u)" = 0 || echo sudo); $$sudo apt-get update && $$sudo apt-get install -y chromium; }
	cd cmd/fauxkube/internal/browser && $(GO) vet -tags long . && $(GO) test -count 1 -tags long -timeout 30m . -browser '$(or $(CHROMIUM),chromium)' -keep $(CURDIR)/bin/pages

# The pictures in the README: the first screens of a run's page and of a drill's. The run is meant to fail.
SCREENSHOT = '$(or $(CHROMIUM),chromium)' --headless $$(test "$$(id -u)" != 0 || echo --no-sandbox) --hide-scrollbars --window-size=1280,800 \
  --no-first-run --disable-background-networking --disable-component-update --disable-sync
.PHONY: picture
picture: build ## draw the README's pictures again; needs Chromium
	mkdir -p bin/pages
	cd cmd/fauxkube/internal/browser/testdata && { $(CURDIR)/bin/fauxkube run sale.yaml --quiet --html $(CURDIR)/bin/pages/sale.html; test $$? = 1; }
	$(SCREENSHOT) --screenshot=$(CURDIR)/.github/page.png file://$(CURDIR)/bin/pages/sale.html
	bin/fauxkube drill -f scenarios/examples/shop.yaml --quiet --html bin/pages/drill.html
	$(SCREENSHOT) --screenshot=$(CURDIR)/.github/drill.png file://$(CURDIR)/bin/pages/drill.html

clean: ## remove bin and dist
	rm -rf bin dist
