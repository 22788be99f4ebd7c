//go:build linux

package programs_test

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/fauxkube/fauxkube/scenarios"
)

// hoarder returns a scenario whose program writes 2 MiB to a file.
func hoarder(file, emptyDir, limits string) []byte {
	text := diskCase{action: "hoard, " + file, volume: "emptyDir: {" + emptyDir + "}"}.scenario("test/limits")
	return []byte(strings.NewReplacer(
		"name: main,", "name: main, resources: {limits: {"+limits+"}},",
		`"ready(get('StatefulSet', 'default/store'))"`, "'true'",
	).Replace(string(text)))
}

func TestAProgramHasTheLimitsOfItsPod(t *testing.T) {
	const ofVolume, ofPod, killed = `Usage of EmptyDir volume "data" exceeds`, "ephemeral local storage usage exceeds", "OOMKilled"
	registerFolderAs(t, "disks", "test/limits")
	for _, c := range []struct{ name, file, emptyDir, limits, want string }{
		{"over sizeLimit", "/data/f", "sizeLimit: 1Mi", "", ofVolume},
		{"at sizeLimit", "/data/f", "sizeLimit: 2Mi", "", ""},
		{"beside the volume", "/tmp/f", "sizeLimit: 1Mi", "", ""},
		{"a volume over ephemeral-storage", "/data/f", "", "ephemeral-storage: 1Mi", ofPod},
		{"a volume within ephemeral-storage", "/data/f", "", "ephemeral-storage: 3Mi", ""},
		{"the layer over ephemeral-storage", "/tmp/f", "", "ephemeral-storage: 1Mi", ofPod},
		{"the layer within ephemeral-storage", "/tmp/f", "", "ephemeral-storage: 3Mi", ""},
		{"in memory within the limit", "/data/f", "medium: Memory", "memory: 7Mi, ephemeral-storage: 1Mi", ""},
	} {
		t.Run(c.name, func(t *testing.T) {
			got := playPod(t, hoarder(c.file, c.emptyDir, c.limits), scenarios.Options{Seed: 1, SecondRun: true})
			if c.want == "" {
				requireTexts(t, got, []string{"held true"}, []string{"controller-differs", ofVolume, ofPod, killed})
			} else {
				requireTexts(t, got, []string{c.want}, []string{"controller-differs"})
			}
		})
	}
	t.Run("memory that is not measured is named", func(t *testing.T) {
		limited, o := string(hoarder("/data/f", "", "memory: 16Mi")), scenarios.Options{Seed: 1}
		requireTexts(t, playPod(t, []byte(limited), o), []string{"held true", "program-memory", "memory limit of 16Mi"}, nil)
		described := strings.Replace(limited, "cluster: {", "cluster: {images: {test/limits: {usage: {memory: 8Mi}}}, ", 1)
		requireTexts(t, playPod(t, []byte(described), o), []string{"held true"}, []string{"program-memory"})
		requireTexts(t, playPod(t, hoarder("/data/f", "", ""), o), []string{"held true"}, []string{"program-memory"})
	})
	t.Run("in memory over the limit", func(t *testing.T) {
		text := string(hoarder("/data/f", "medium: Memory", "memory: 16Mi"))
		text = strings.Replace(text, "cluster: {", "cluster: {images: {test/limits: {usage: {memory: 15Mi}}}, ", 1)
		text += `  expect: [{finally: "get('Pod', 'default/store-0').status.containerStatuses[0].restartCount == 0"}]`
		requireTexts(t, playPod(t, []byte(text), scenarios.Options{Seed: 1}), []string{"held false", killed}, nil)
	})
	t.Run("a replay has the same evictions", func(t *testing.T) {
		text, recordings := append(hoarder("/data/f", "sizeLimit: 1Mi", ""), unmet...), t.TempDir()
		recorded := runDiskScenario(t, text, scenarios.Options{Seed: 1, RecordFailuresIn: recordings})
		files, _ := filepath.Glob(filepath.Join(recordings, "*")) // The pattern is valid.
		replayed := runDiskScenario(t, text, scenarios.Options{Seed: 1, Replay: strings.Join(files, "")})
		if len(files) != 1 || replayed.Digest != recorded.Digest {
			t.Errorf("the recordings %v give the digest %v, want %v", files, replayed.Digest, recorded.Digest)
		}
	})
}
