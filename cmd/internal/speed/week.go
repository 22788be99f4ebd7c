package main

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
)

// week returns a table of 10,000 jobs, one in each minute. They ask for 90 % of the GPUs of weekCluster, so the large ones have to wait.
func week() []byte {
	r := rand.New(rand.NewPCG(1, 0))
	text := []byte("name,submit,duration,gpus\n")
	for i := range 10_000 {
		submitSeconds := i*60 + r.IntN(60)
		seconds := 1 + r.IntN(9216)
		gpus := 1 << r.IntN(4)
		text = fmt.Appendf(text, "job-%d,%d,%d,%d\n", i, submitSeconds, seconds, gpus)
	}
	return text
}

const weekCluster = `apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata: {name: week}
spec:
  cluster:
    nodePools: [{name: gpu, count: 40, capacity: {cpu: "64", memory: 512Gi, nvidia.com/gpu: "8"}}]
`

func jobsOfAWeek(program, folder string) (usage, error) {
	table, cluster := filepath.Join(folder, "week.csv"), filepath.Join(folder, "cluster.yaml")
	err := errors.Join(os.WriteFile(table, week(), 0o600), os.WriteFile(cluster, []byte(weekCluster), 0o600))
	if err != nil {
		return usage{}, err
	}
	return holds("compare", "--trace", table, "--cluster", cluster, "--scheduler", "default", "--load", "recorded")(program, folder)
}
