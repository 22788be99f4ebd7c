package edit

import (
	"errors"
	"fmt"
	"strconv"
	"strings"
	"time"

	"go.yaml.in/yaml/v3"
	"k8s.io/apimachinery/pkg/api/resource"
)

// Rate sets how many requests a step sends in a second, or how many objects of a workload arrive. If name is empty, the scenario must
// have one such step, or run the store alone.
func Rate(spec *yaml.Node, name, text string) error {
	if store := field(spec, "store"); store != nil && name == "" {
		*ensure(store, "requestsPerSecond") = *scalar(text)
		return nil
	}
	var found []*yaml.Node
	var names []string
	for i, step := range elements(spec, "steps") {
		if field(step, "requests") == nil && field(step, "workload") == nil {
			continue
		}
		own := value(step, "name")
		if own == "" {
			own = strconv.Itoa(i)
		}
		if names = append(names, "rate."+own); name == "" || name == own {
			found = append(found, step)
		}
	}
	switch {
	case len(names) == 0:
		return errors.New("the scenario has no step with requests or a workload")
	case len(found) != 1:
		return fmt.Errorf("name a step with requests or a workload: %s", strings.Join(names, ", "))
	case field(found[0], "requests") != nil:
		return requestRate(field(found[0], "requests"), text)
	}
	return arrivalRate(field(found[0], "workload", "arrival"), text)
}

func requestRate(requests *yaml.Node, text string) error {
	const advice = "name a field, such as spec.steps.NAME.requests."
	switch rate := field(requests, "rate"); {
	case field(requests, "users") != nil:
		return errors.New("the step has users, and no rate: " + advice + "users")
	case field(requests, "trace") != nil:
		return errors.New("the step takes its rates from a file: " + advice + "trace.scale")
	case rate != nil && rate.Kind != yaml.ScalarNode:
		return errors.New("the step has several rates: " + advice + "rate.TIME")
	case rate != nil:
		*rate = *scalar(text)
		return nil
	}
	return setEvery(requests, text) // The requests stay evenly spaced.
}

func arrivalRate(arrival *yaml.Node, text string) error {
	for _, name := range []string{"poisson", "regular", "diurnal"} {
		if process := field(arrival, name); process != nil {
			return setEvery(process, text)
		}
	}
	return errors.New("these arrivals have no single rate: name a field, such as spec.steps.NAME.workload.arrival.bursty.burst.every")
}

// The limits of a rate keep its interval within what a duration can express.
const leastRate, mostRate = 1e-6, 1e9

func setEvery(n *yaml.Node, text string) error {
	quantity, err := resource.ParseQuantity(text)
	rate := quantity.AsApproximateFloat64()
	if err != nil || !(rate >= leastRate && rate <= mostRate) {
		return errors.New("want how many there are in a second, such as 0.5, 20 or 5k")
	}
	*ensure(n, "every") = *scalar(time.Duration(float64(time.Second)/rate + .5).String())
	return nil
}
