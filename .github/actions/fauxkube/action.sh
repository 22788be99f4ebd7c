#!/usr/bin/env bash
# The steps of action.yml: prepare, build or run. cmd/fauxkube/cli/action_test.go tests them.
set -euo pipefail

source=$(cd "$(dirname "$0")/../../.." && pwd)

# Messages do not quote inputs, because the runner would obey a workflow command in one.
refuse() {
	echo "::error title=Fauxkube::$1"
	exit 2
}

# fingerprint prints a hash of the program, or of the source that it will be built from.
fingerprint() {
	if [[ -n $INPUT_PROGRAM ]]; then
		git hash-object --stdin <"$INPUT_PROGRAM"
	else
		(cd "$source" && find . -name .git -prune -o -type f -print0 | LC_ALL=C sort -z | xargs -0 cat) | git hash-object --stdin
	fi
}

# prepare checks the inputs, and writes the paths and cache keys of the other steps.
prepare() {
	[[ $INPUT_COMMAND == test || $INPUT_COMMAND == drill ]] || refuse "command: want test or drill"
	[[ $INPUT_NAME =~ ^[A-Za-z0-9][A-Za-z0-9._-]{0,99}$ ]] || refuse "name: want at most 100 letters, digits, dots, dashes and underscores"
	[[ -z $INPUT_PROGRAM || -f $INPUT_PROGRAM && -x $INPUT_PROGRAM && $INPUT_PROGRAM == */* && $INPUT_PROGRAM != *$'\n'* ]] ||
		refuse "program: want the path of an executable file, such as ./fauxkube"

	local mode=none folder=$RUNNER_TEMP/fauxkube-$INPUT_NAME build
	if [[ $INPUT_COMMAND == test && -n $INPUT_BASELINE_BRANCH ]]; then
		mode=compare
		# Other events, such as pull_request_target, have the branch's name although they test other code.
		if [[ $GITHUB_REF == "refs/heads/$INPUT_BASELINE_BRANCH" && $GITHUB_EVENT_NAME =~ ^(push|schedule|workflow_dispatch)$ ]]; then
			mode="write"
		fi
	fi
	build=$RUNNER_OS-$RUNNER_ARCH-$(fingerprint)
	rm -rf "$folder"
	mkdir -p "$folder/results"
	# The figures of another build differ, so each build has baselines of its own.
	cat >>"$GITHUB_OUTPUT" <<-END
		mode=$mode
		program=${INPUT_PROGRAM:-$RUNNER_TEMP/fauxkube/fauxkube}
		program-key=fauxkube-program-$build
		results=$folder/results
		baseline=$folder/baseline.json
		baseline-key=fauxkube-baseline-$INPUT_NAME-$build-
	END
}

download() {
	curl --fail --silent --show-error --location --retry 3 "https://go.dev/dl/$1" >"$2" ||
		refuse "Go cannot be downloaded from go.dev: install Fauxkube yourself, and set the input program"
}

# install_go unpacks the newest patch of go.mod's Go release into $1/go, for the system $2 and the architecture $3.
# actions/setup-go would change PATH and GOTOOLCHAIN for the rest of the user's job.
install_go() {
	local release archive sum
	release=$(sed -nE 's/^go ([0-9]+\.[0-9]+).*/\1/p' "$source/go.mod")
	download '?mode=json&include=all' "$1/releases.json"
	read -r archive sum < <(jq -r --arg prefix "go$release." --arg os "$2" --arg arch "$3" '
		[.[] | select(.stable) | .files[] | select((.version | startswith($prefix)) and .os == $os and .arch == $arch and .kind == "archive")]
		| max_by(.version | ltrimstr($prefix) | tonumber) | values | "\(.filename) \(.sha256)"' "$1/releases.json") ||
		refuse "go.dev lists no Go $release for $2/$3"
	download "$archive" "$1/go.tar.gz"
	[[ $(sha256sum 2>/dev/null <"$1/go.tar.gz" || shasum -a 256 <"$1/go.tar.gz") == "$sum "* ]] || refuse "the download of Go has a wrong checksum"
	tar -xzf "$1/go.tar.gz" -C "$1"
}

# build leaves only the program behind. The job's settings for fetching modules apply, such as GOPROXY, but not its flags, target or caches.
build() {
	local os arch tool
	case $RUNNER_OS-$RUNNER_ARCH in
	Linux-X64) os=linux arch=amd64 ;;
	Linux-ARM64) os=linux arch=arm64 ;;
	macOS-X64) os=darwin arch=amd64 ;;
	macOS-ARM64) os=darwin arch=arm64 ;;
	*) refuse "want a runner with Linux or macOS, on X64 or ARM64" ;;
	esac
	for tool in curl jq tar; do
		command -v "$tool" >/dev/null || refuse "the runner lacks $tool: install it, or set the input program"
	done
	scratch=$(mktemp -d "$RUNNER_TEMP/go.XXXXXX")
	trap 'rm -rf "$scratch"' EXIT
	install_go "$scratch" "$os" "$arch"
	unset GOEXPERIMENT GOAMD64 GOARM64 GOFIPS140 GOCACHEPROG
	export GOROOT=$scratch/go GOPATH=$scratch/path GOMODCACHE=$scratch/modules GOCACHE=$scratch/cache
	export GOOS=$os GOARCH=$arch CGO_ENABLED=0 GOTOOLCHAIN=local GO111MODULE=on GOWORK=off GOFLAGS=-modcacherw
	"$GOROOT/bin/go" build -C "$source" -trimpath -buildvcs=false -tags kustomize_disable_go_plugin_support -o "$PROGRAM" ./cmd/fauxkube
}

# run exits with the status of the command. Only a command that succeeds writes the baseline.
run() {
	local line args=("$INPUT_COMMAND" --html "$RESULTS/report.html" --json "$RESULTS/report.json" --junit "$RESULTS/junit.xml")
	if [[ $BASELINE_MODE == compare && -f $BASELINE ]]; then
		args+=(--baseline "$BASELINE" ${INPUT_THRESHOLD:+"--threshold=$INPUT_THRESHOLD"})
	elif [[ $BASELINE_MODE == compare ]]; then
		line="Not compared with a baseline: the baseline branch has not written one with this version of Fauxkube, or it has expired."
		echo "::warning title=Fauxkube::$line"
		printf '**%s**\n\n' "$line" >>"$GITHUB_STEP_SUMMARY"
	fi
	while read -r line; do
		[[ ! $line =~ ^--(html|json|junit|baseline|threshold)(=|$) ]] || refuse "args: the action sets --${BASH_REMATCH[1]} itself"
		[[ ! $line =~ ^--(shard|part)(=|$) ]] || refuse "args: a shard has no verdict about all runs; see fauxkube help shards"
		[[ ! $line =~ ^--?[a-z-]+[[:space:]] && ! $line =~ [[:space:]]--?[a-z] || -e $line ]] ||
			refuse "args: want one argument on each line, such as --seeds=1-10 or --file=app.yaml"
		[[ -z $line ]] || args+=("$line")
	done <<<"${INPUT_ARGS//$'\r'/}"

	"$PROGRAM" "${args[@]}"
	[[ -s $RESULTS/report.json ]] || refuse "args: the command has run nothing, as with --help or --dry-run"
	if [[ $BASELINE_MODE == write ]]; then
		cp "$RESULTS/report.json" "$BASELINE"
	fi
}

case ${1:-} in
prepare) prepare ;;
build) build ;;
run) run ;;
*) refuse "want the step prepare, build or run" ;;
esac
