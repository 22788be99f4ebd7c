#!/usr/bin/env bash
# The steps of action.yml: prepare, build or run. cmd/fauxkube/cli/action_test.go tests them.
set -euo pipefail

source=$(cd "$(dirname "$0")/../../.." && pwd)

# Messages do not quote inputs, because the runner would obey a workflow command in one.
refuse() {
	echo "::error title=Fauxkube::$1"
	exit 2
}

warn() {
	echo "::warning title=Fauxkube::$1"
	printf '**%s**\n\n' "$1" >>"$GITHUB_STEP_SUMMARY"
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

# The following functions read and extend args, the command line that run has built so far.

# has_flag reports whether args have one of the flags that a regular expression names.
has_flag() {
	local word
	for word in "${args[@]}"; do
		[[ ! $word =~ ^--($1)(=|$) ]] || return 0
	done
	return 1
}

# takes_flag reports whether the command has a flag. The input program may be an older release.
takes_flag() {
	[[ $("$PROGRAM" "$INPUT_COMMAND" --help) == *" --$1 "* ]]
}

# first_origin prints the first file, kustomization, chart or folder of scenarios that args name, or nothing.
first_origin() {
	local word previous=
	for word in "${args[@]}"; do
		if [[ $INPUT_COMMAND == test && -n $previous && ($previous != -* || $previous == *=*) && -e ${word%...} ]]; then
			printf '%s' "${word%...}"
			return
		elif [[ $previous =~ ^(-f|-k|--file|--kustomize|--chart)$ ]]; then
			printf '%s' "$word"
			return
		elif [[ $word =~ ^(-[fk]=?|--file=|--kustomize=|--chart=)(.+) ]]; then
			printf '%s' "${BASH_REMATCH[2]}"
			return
		fi
		previous=$word
	done
}

# base_in prints the commit that the change in the checkout $1 is based on. For a pull request, actions/checkout takes a merge commit.
# Its first parent can be newer than the base that the event names. A shallow clone lists parents only in the commit's text.
base_in() {
	local parents
	parents=$(git -C "$1" cat-file commit HEAD 2>/dev/null | sed -n '/^$/,$d; s/^parent //p') || return
	if [[ $GITHUB_EVENT_NAME == pull_request && $parents == *$'\n'* && $(git -C "$1" rev-parse HEAD) == "$GITHUB_SHA" ]]; then
		echo "${parents%%$'\n'*}"
	else
		echo "$BASE_SHA"
	fi
}

# commit_in prints the commit of the revision $2, and fetches it if the checkout $1 lacks it. Git's messages would quote the input.
commit_in() {
	local depth=
	git -C "$1" rev-parse --verify --quiet --end-of-options "$2^{commit}" && return
	[[ $(git -C "$1" rev-parse --is-shallow-repository) == false ]] || depth=--depth=1
	GIT_TERMINAL_PROMPT=0 git -C "$1" fetch --quiet --no-tags --no-recurse-submodules ${depth:+"$depth"} -- origin "${2#origin/}" &&
		git -C "$1" rev-parse --verify 'FETCH_HEAD^{commit}'
} 2>/dev/null

# folder_of prints the folder of the origin $1, or the current folder if there is none. For a submodule, it prints the outer checkout.
folder_of() {
	local folder=${1:-.} outer
	[[ -d $folder ]] || folder=$(dirname -- "$folder")
	while outer=$(git -C "$folder" rev-parse --show-superproject-working-tree 2>/dev/null) && [[ -n $outer ]]; do
		folder=$outer
	done
	printf '%s' "$folder"
}

# add_base adds --from with the base of a pull request, unless the command cannot take it. Other events, such as pull_request_target, do
# not check out the change by default.
add_base() {
	local origin folder base
	origin=$(first_origin)
	[[ $GITHUB_EVENT_NAME =~ ^(pull_request|merge_group)$ ]] || return 0
	if has_flag 'from|on' || { [[ $INPUT_COMMAND == drill && -z $origin ]] && has_flag cluster; } || ! takes_flag from; then
		return 0
	fi
	folder=$(folder_of "$origin")
	if base=$(base_in "$folder") && base=$(commit_in "$folder" "$base"); then
		args+=("--from=$base")
	elif [[ $INPUT_COMMAND == test ]]; then
		warn "Not compared with the base of the pull request: the scenarios are in no checkout that has that commit or can fetch it."
	else
		warn "Not deployed over the base of the pull request: the manifests are in no checkout that has that commit or can fetch it."
	fi
}

# add_from adds --from with the revision or folder that the input names.
add_from() {
	local commit
	! has_flag from || refuse "from: args have --from too"
	if [[ -e $INPUT_FROM || $INPUT_FROM == *... ]]; then
		args+=("--from=$INPUT_FROM")
		return
	fi
	# A colon would make git write to a branch.
	if [[ $INPUT_FROM == *:* ]] || ! commit=$(commit_in "$(folder_of "$(first_origin)")" "$INPUT_FROM"); then
		refuse "from: want a folder, or a revision that the checkout has or can fetch from origin"
	fi
	args+=("--from=$commit")
}

# add_download adds --download. Without --from, the author of a pull request could choose the addresses.
add_download() {
	[[ $INPUT_COMMAND == drill ]] || refuse "download: only drill downloads"
	if [[ $GITHUB_EVENT_NAME =~ ^(pull_request.*|merge_group)$ ]] && ! has_flag from; then
		refuse "download: a pull request needs its base, which says what may be contacted; set the input from"
	fi
	args+=(--download)
}

# add_baseline adds the threshold of a test, and the stored baseline unless the test has an old version to run.
add_baseline() {
	if [[ $INPUT_COMMAND == test ]] && has_flag from; then
		args+=(${INPUT_THRESHOLD:+"--threshold=$INPUT_THRESHOLD"})
	elif [[ $BASELINE_MODE == compare && -f $BASELINE ]]; then
		args+=(--baseline "$BASELINE" ${INPUT_THRESHOLD:+"--threshold=$INPUT_THRESHOLD"})
	elif [[ $BASELINE_MODE == compare ]]; then
		warn "Not compared with a baseline: the baseline branch has not written one with this version of Fauxkube, or it has expired."
	fi
}

# run exits with the status of the command. Only a command that succeeds writes the baseline.
run() {
	local line args=("$INPUT_COMMAND" --html "$RESULTS/report.html" --json "$RESULTS/report.json" --junit "$RESULTS/junit.xml")
	while read -r line; do
		[[ ! $line =~ ^--(html|json|junit|baseline|threshold)(=|$) ]] || refuse "args: the action sets --${BASH_REMATCH[1]} itself"
		[[ ! $line =~ ^--(shard|part)(=|$) ]] || refuse "args: a shard has no verdict about all runs; see fauxkube help shards"
		[[ ! $line =~ ^--?[a-z-]+[[:space:]] && ! $line =~ [[:space:]]--?[a-z] || -e $line ]] ||
			refuse "args: want one argument on each line, such as --seeds=1-10 or --file=app.yaml"
		[[ -z $line ]] || args+=("$line")
	done <<<"${INPUT_ARGS//$'\r'/}"
	if ! has_flag sarif && takes_flag sarif; then
		args+=(--sarif "$RESULTS/report.sarif")
	fi
	case $INPUT_FROM in
	"") ;;
	auto) add_base ;;
	*) add_from ;;
	esac
	add_baseline
	case ${INPUT_DOWNLOAD:-false} in
	false) ;;
	true) add_download ;;
	*) refuse "download: want true or false" ;;
	esac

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
