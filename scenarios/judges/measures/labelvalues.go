package measures

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/fauxkube/fauxkube/reports/catalogue"
)

// Counts reports whether the metric is a counter or a histogram. Their series appear with the first event, so that none means 0.
func (m Metric) Counts() bool {
	return m.Source == catalogue.Series && m.Kind != catalogue.Value
}

const httpMethods = "GET POST PUT PATCH DELETE"

// closedLabels are the labels with a fixed set of values, in the metrics whose names have a prefix.
var closedLabels = []struct{ prefix, label, values string }{
	{"apiserver_", "verb", httpMethods + " LIST WATCH"},
	{"apiserver_", "scope", "cluster namespace resource"},
	{"apiserver_", "request_kind", "mutating readOnly"},
	{"apiserver_", "fallback", "true false"},
	{"apiserver_admission_", "rejected", "true false"},
	{"apiserver_admission_", "operation", "CREATE UPDATE DELETE CONNECT"},
	{"apiserver_admission_", "error_type", "no_error calling_webhook_error apiserver_internal_error"},
	{"apiserver_flowcontrol_", "reason", "queue-full time-out"},
	{"coredns_", "job", "coredns node-local-dns"},
	{"coredns_", "rcode", "NOERROR NXDOMAIN SERVFAIL REFUSED"},
	{"rest_client_", "method", httpMethods},
	{"rest_client_", "verb", httpMethods},
	{"scheduler_", "queue", "active backoff unschedulable gated"},
	{"scheduler_schedul", "result", "scheduled unschedulable error"},
}

func (m Metric) isStatus(label string) bool {
	return label == "code" || label == "rejection_code" || label == "status" && strings.HasPrefix(m.Name, "nginx_")
}

// HasFixedValues reports whether CheckValues knows the values of a label.
func (m Metric) HasFixedValues(label string) bool {
	for _, closed := range closedLabels {
		if closed.label == label && strings.HasPrefix(m.Name, closed.prefix) {
			return true
		}
	}
	return m.isStatus(label)
}

// CheckValues refuses label values that no series can have. It accepts any value of a label that holds a name, such as that of a pool.
func (m Metric) CheckValues(want map[string]string, nearest func(string, []string) string) error {
	for _, label := range slices.Sorted(maps.Keys(want)) {
		value := want[label]
		if m.isStatus(label) {
			if code, err := strconv.Atoi(value); err != nil || code != 0 && (code < 100 || code > 600) {
				return fmt.Errorf("the label %s is never %q: want one HTTP status, such as 500", label, value)
			}
		}
		for _, closed := range closedLabels {
			if closed.label != label || !strings.HasPrefix(m.Name, closed.prefix) {
				continue
			}
			if values := strings.Fields(closed.values); !slices.Contains(values, value) {
				return fmt.Errorf("the label %s is never %q: it is one of %s%s", label, value, orNone(values), meant(nearest(value, values)))
			}
		}
	}
	return nil
}
