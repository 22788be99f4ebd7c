package edit

import (
	"errors"
	"fmt"
	"strconv"

	"go.yaml.in/yaml/v3"

	"github.com/fauxkube/fauxkube/scenarios/format"
)

// Nodes sets the number of nodes that the cluster begins with. Several pools keep their proportions, and their sizes are returned.
func Nodes(spec *yaml.Node, text string) (sizes []string, err error) {
	wanted, err := strconv.Atoi(text)
	switch {
	case err != nil || wanted < 1 || wanted > format.MaxNodes:
		return nil, fmt.Errorf("want a number of nodes from 1 to %d", format.MaxNodes)
	case field(spec, "store") != nil:
		return nil, errors.New("the scenario runs the store alone, and has no nodes")
	case field(spec, "cluster", "from") != nil:
		return nil, errors.New("the nodes come from another file: name a pool of a dump as pool.NAME.count")
	}
	if len(elements(spec, "cluster", "nodePools")) == 0 {
		*ensure(ensure(spec, "cluster"), "nodePools") = *format.NodeOf([]format.NodePool{format.DefaultPool})
	}
	pools := elements(spec, "cluster", "nodePools")
	if len(pools) == 1 {
		*ensure(pools[0], "count") = *scalar(strconv.Itoa(wanted))
		return nil, nil
	}
	counts, total := make([]int, len(pools)), 0
	for i, p := range pools {
		counts[i], _ = strconv.Atoi(value(p, "count")) // It has been validated.
		total += counts[i]
	}
	if total == 0 {
		return nil, errors.New("all pools are empty: name one as spec.cluster.nodePools.NAME.count")
	}
	// Rounding the running sum, and not each pool, makes the sizes add up.
	sum, given := 0, 0
	for i, p := range pools {
		sum += counts[i]
		count := (2*sum*wanted+total)/(2*total) - given
		given += count
		*ensure(p, "count") = *scalar(strconv.Itoa(count))
		sizes = append(sizes, fmt.Sprintf("%s has %d", value(p, "name"), count))
	}
	return sizes, nil
}
