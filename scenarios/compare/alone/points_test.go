package alone_test

import (
	"fmt"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/fauxkube/fauxkube/cluster/scheduler/config"
	"github.com/fauxkube/fauxkube/scenarios/compare/alone"
)

func TestATableEndsWithAnyPointsDisabled(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		c := drawRun(t)
		c.Jobs = c.Jobs[:8]
		file := `apiVersion: kubescheduler.config.k8s.io/v1
kind: KubeSchedulerConfiguration
profiles:
- pluginConfig: [{name: JobQueue, args: {discipline: ` + rapid.SampledFrom(allQueues[1:]).Draw(t, "queue") + `}}]
  plugins:
    multiPoint: {enabled: [{name: FGD}, {name: JobQueue}]}`
		plugin := rapid.SampledFrom([]string{"JobQueue", "GangScheduling"}).Draw(t, "plugin")
		for point := range strings.FieldsSeq("preEnqueue preFilter filter postFilter preScore score reserve permit preBind") {
			if rapid.Bool().Draw(t, point+" is off") {
				file += fmt.Sprintf("\n    %s: {disabled: [{name: '%s'}]}", point, plugin)
			}
		}
		var err error
		gates := map[string]bool{"GenericWorkload": true}
		if c.Scheduler, err = config.Load("test", []byte(file), config.Options{Gates: gates}); err != nil {
			t.Fatal(err)
		}
		if _, err := alone.Run(t.Context(), c); err != nil {
			t.Fatalf("%v with\n%s", err, file)
		}
	})
}
