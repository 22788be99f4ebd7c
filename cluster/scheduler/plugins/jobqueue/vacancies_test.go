package jobqueue

import (
	"math/rand/v2"
	"testing"

	"github.com/fauxkube/fauxkube/cluster/api/gpu"
	"github.com/fauxkube/fauxkube/cluster/scheduler/framework"
)

func TestSearchSkipsExactlyTheFullNodes(t *testing.T) {
	draws := rand.New(rand.NewPCG(1, 0))
	amounts := func(least int64) framework.Vector {
		return framework.Vector{framework.ColumnCPU: least + draws.Int64N(5), framework.ColumnMemory: least + draws.Int64N(5)}
	}
	all := &nodes{}
	for size := 1; size <= 33; size++ {
		all.sorted = append(all.sorted, &Node{rooms: [horizons]room{present: {pods: 1}}})
		all.vacancies = newVacancies(all.sorted)
		for range 200 {
			n := all.sorted[draws.IntN(size)]
			n.rooms[present] = room{amounts: amounts(-1), pods: 1, gpus: []int64{gpu.Whole, gpu.Whole * (draws.Int64N(3) - 1)}}
			all.vacancies.update(n)
			s := &shape{amounts: amounts(0), gpu: gpu.Request{GPUs: draws.IntN(3), Milli: gpu.Whole}}
			from := draws.IntN(size + 1)
			want := from
			for want < size && all.sorted[want].rooms[present].count(s) == 0 {
				want++
			}
			if got := min(all.next(from, s, present), size); got != want {
				t.Fatalf("%d nodes, from %d: got node %d, want %d", size, from, got, want)
			}
		}
	}
}
