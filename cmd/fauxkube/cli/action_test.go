package cli

import (
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"go.yaml.in/yaml/v3"
)

// actionFile is the part of the GitHub Action's action.yml that these tests read.
type actionFile struct {
	Inputs map[string]struct{ Default string }
	Runs   struct {
		Steps []struct {
			ID, If, Run, Uses string
			Env, With         map[string]string
		}
	}
}

// actionRunner stands for GitHub: it runs the steps of the action, and keeps their caches between jobs.
type actionRunner struct {
	t              *testing.T
	file           actionFile
	folder, script string
	program        string
	cache          map[string][]byte
	// base is the commit that the event names as the base, and commit that of the event itself.
	base, commit string
}

func newActionRunner(t *testing.T) *actionRunner {
	r := &actionRunner{t: t, folder: t.TempDir(), cache: map[string][]byte{}}
	if _, err := exec.LookPath("bash"); err != nil {
		t.Skip(err)
	}
	var err error
	if r.program, err = exec.LookPath("fauxkube"); err != nil { // TestMain has put it on the PATH.
		t.Fatal(err)
	}
	if r.script, err = filepath.Abs(repository + "/.github/actions/fauxkube"); err != nil {
		t.Fatal(err)
	}
	if err := yaml.Unmarshal(read(t, r.script+"/action.yml"), &r.file); err != nil {
		t.Fatal(err)
	}
	// The action hashes the program, which is quicker for a small one.
	r.write("program", "#!/bin/sh\nexec '"+r.program+"' \"$@\"\n")
	return r
}

func (r *actionRunner) write(name, text string) {
	if err := os.WriteFile(filepath.Join(r.folder, name), []byte(text), 0o755); err != nil {
		r.t.Fatal(err)
	}
}

// actionJob is what one use of the action has done.
type actionJob struct {
	// values are those of expressions, by their text.
	values   map[string]string
	status   int
	printed  string
	uploaded []string
}

func (j *actionJob) expand(text string) string {
	return regexp.MustCompile(`\$\{\{ .*? \}\}`).ReplaceAllStringFunc(text, func(e string) string { return j.values[strings.Trim(e, "${ }")] })
}

// meets evaluates the condition of a step, which is a conjunction of comparisons with strings.
func (j *actionJob) meets(condition string) bool {
	for _, m := range regexp.MustCompile(`(\S+) ([=!])= '(.*?)'`).FindAllStringSubmatch(condition, -1) {
		if (j.values[m[1]] == m[3]) != (m[2] == "=") {
			return false
		}
	}
	return j.status == 0 || strings.HasPrefix(condition, "always()")
}

func (r *actionRunner) run(event, ref string, inputs map[string]string) *actionJob {
	temp, j := r.t.TempDir(), &actionJob{values: map[string]string{"github.event.repository.default_branch": "main"}}
	for name, input := range r.file.Inputs {
		j.values["inputs."+name] = j.expand(input.Default)
	}
	for name, value := range inputs {
		j.values["inputs."+name] = value
	}
	j.values["github.event.pull_request.base.sha || github.event.merge_group.base_sha"] = r.base
	j.values["inputs.program"] = "./program"
	for _, step := range r.file.Runs.Steps {
		path := j.expand(step.With["path"])
		switch uses, _, _ := strings.Cut(step.Uses, "@"); {
		case !j.meets(step.If):
		case uses == "actions/cache/save":
			r.cache[j.expand(step.With["key"])] = read(r.t, path)
		case uses == "actions/cache/restore":
			for key, data := range r.cache {
				if strings.HasPrefix(key, j.expand(step.With["restore-keys"])) && os.WriteFile(path, data, 0o644) != nil {
					r.t.Fatal("cannot restore", path)
				}
			}
		case uses == "actions/upload-artifact":
			j.uploaded, _ = filepath.Glob(path + "/*")
		default:
			c := exec.Command("bash", "-ec", step.Run)
			c.Dir, c.Env = r.folder, append(os.Environ(), "GITHUB_ACTION_PATH="+r.script, "GITHUB_EVENT_NAME="+event, "GITHUB_REF="+ref,
				"GITHUB_OUTPUT="+temp+"/outputs", "GITHUB_STEP_SUMMARY="+temp+"/summary", "RUNNER_TEMP="+temp, "RUNNER_OS=Linux", "RUNNER_ARCH=X64")
			c.Env = append(c.Env, "GITHUB_SHA="+r.commit)
			for name, value := range step.Env {
				c.Env = append(c.Env, name+"="+j.expand(value))
			}
			printed, _ := c.CombinedOutput()
			if j.status, j.printed = c.ProcessState.ExitCode(), j.printed+string(printed); j.status == 0 && step.ID != "" {
				j.values["steps."+step.ID+".outcome"] = "success"
				for line := range strings.Lines(string(read(r.t, temp+"/outputs"))) {
					name, value, _ := strings.Cut(strings.TrimSpace(line), "=")
					j.values["steps."+step.ID+".outputs."+name] = value
				}
			}
		}
	}
	return j
}

func (j *actionJob) want(t *testing.T, what string, status, files int, printed string) {
	t.Helper()
	if j.status != status || len(j.uploaded) != files || !strings.Contains(j.printed, printed) {
		t.Errorf("%s: exit status %d and files %v, want %d, %d files and %q in:\n%s", what, j.status, j.uploaded, status, files, printed, j.printed)
	}
}

func actionScenario(imageSize, replicas string) string {
	return `{apiVersion: fauxkube.dev/v1alpha1, kind: Scenario, metadata: {name: web}, spec: {
  cluster: {controlPlane: {apiservers: 1, etcd: 1}, nodePools: [{name: a, count: 1}], images: {"web:1": {size: ` + imageSize + `}}},
  steps: [{name: up, kubectl: create deployment web --image=web:1}],
  expect: [{name: ready, within: 2m, eventually: "get('Deployment', 'default/web').status.readyReplicas == ` + replicas + `"}]}}`
}

func TestActionKeepsTheBaselineOfTheDefaultBranch(t *testing.T) {
	r := newActionRunner(t)
	const name, main, pull = "it's $HOME *.yaml", "refs/heads/main", "refs/pull/1/merge" // A shell would change the name.
	inputs := map[string]string{"args": "  " + name + "\r\n\n--seeds=1-2\n"}
	r.write(name, actionScenario("100Mi", "1"))
	r.run("pull_request", pull, inputs).want(t, "without a baseline", 0, 4, "::warning title=Fauxkube::Not compared")
	r.run("push", main, inputs).want(t, "on the default branch", 0, 4, "web")
	kept := maps.Clone(r.cache)

	r.write(name, actionScenario("2Gi", "1"))
	r.run("pull_request", pull, inputs).want(t, "with a slower start", 1, 4, "Worse than in the baseline")
	inputs["threshold"] = "5000%"
	r.run("pull_request_target", main, inputs).want(t, "within the threshold", 0, 4, "baseline, nothing is worse")
	r.write(name, actionScenario("100Mi", "2"))
	r.run("push", main, inputs).want(t, "failing on the default branch", 1, 4, "ready")
	if len(kept) != 1 || !maps.EqualFunc(kept, r.cache, func(a, b []byte) bool { return string(a) == string(b) }) {
		t.Errorf("%d baselines were kept, or one was replaced by a pull request or a failure", len(kept))
	}
}

func TestActionRefusesBadInputs(t *testing.T) {
	r := newActionRunner(t)
	for message, inputs := range map[string]map[string]string{
		"command: want test or drill":          {"command": "hunt"},
		"name: want at most":                   {"name": "my suite"},
		"args: the action sets --json itself":  {"args": "quickstart\n--json=mine.json"},
		"args: want one argument on each line": {"args": "quickstart\n--seeds 1-3"},
		"on each line, such as":                {"args": "quickstart --seeds=1-3"},
		"a shard has no verdict":               {"args": "quickstart\n--shard=1/4"},
		"from: want a folder, or a revision":   {"args": "quickstart", "from": "main"},
		"the command has run nothing":          {"args": "--help"},
	} {
		r.run("push", "refs/heads/main", inputs).want(t, message, 2, 0, message)
	}
	for _, step := range r.file.Runs.Steps {
		if strings.Contains(step.Run, "${{") {
			t.Errorf("a shell would read the value of an expression as code: %s", step.Run)
		}
	}
}
