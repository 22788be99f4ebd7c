package batch

import (
	"runtime/debug"
	"testing"
)

func TestBuildsOfOneCommitHaveOneName(t *testing.T) {
	const hash, pseudo = "0123456789abcdef0123456789abcdef01234567", "v0.0.0-20260102030405-0123456789ab"
	installed := func(version string) *debug.BuildInfo {
		return &debug.BuildInfo{Main: debug.Module{Version: version, Sum: "h1:x"}}
	}
	cloned := func(version, modified string, dependencies ...*debug.Module) *debug.BuildInfo {
		return &debug.BuildInfo{Main: debug.Module{Version: version}, Deps: dependencies, Settings: []debug.BuildSetting{
			{Key: "vcs.revision", Value: hash}, {Key: "vcs.modified", Value: modified},
		}}
	}
	for _, c := range []struct {
		name            string
		info            *debug.BuildInfo
		version, source string
	}{
		{"go install of a branch", installed(pseudo), pseudo + ", commit 0123456789ab", "commit 0123456789ab"},
		{"a clone", cloned(pseudo, "false"), pseudo + ", commit " + hash, "commit 0123456789ab"},
		{
			"a clone with an earlier tag", cloned("v1.2.4-0.20260102030405-0123456789ab", "false"),
			"v1.2.4-0.20260102030405-0123456789ab, commit " + hash, "commit 0123456789ab",
		},
		{"a clone without a version", cloned("(devel)", "false"), "development build, commit " + hash, "commit 0123456789ab"},
		{"go install of a tag", installed("v1.2.3"), "v1.2.3", "v1.2.3"},
		{"a clone at a tag", cloned("v1.2.3", "false"), "v1.2.3, commit " + hash, "v1.2.3"},
		{"changes", cloned(pseudo+"+dirty", "true"), pseudo + "+dirty, commit " + hash + " with changes", ""},
		{"a dependency in a folder", cloned("v1.2.3", "false", &debug.Module{Replace: &debug.Module{Path: "../x"}}), "v1.2.3, commit " + hash, ""},
		{"a dependency in a workspace", cloned("v1.2.3", "false", &debug.Module{Version: "(devel)"}), "v1.2.3, commit " + hash, ""},
		{"no version control", &debug.BuildInfo{Main: debug.Module{Version: "(devel)"}}, "development build", ""},
	} {
		if version, source := describeBuild(c.info); version != c.version || source != c.source {
			t.Errorf("%s: version %q and source %q, want %q and %q", c.name, version, source, c.version, c.source)
		}
	}
}
