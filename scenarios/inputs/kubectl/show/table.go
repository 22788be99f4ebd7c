package show

import (
	"io"
	"strings"
	"text/tabwriter"
	"time"

	"k8s.io/apimachinery/pkg/labels"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// Table says which columns "kubectl get" prints.
type Table struct {
	Wide       bool     // -o wide
	Namespaces bool     // --all-namespaces
	Kinds      bool     // names are written with their kind, because there are several
	Labels     bool     // --show-labels
	LabelKeys  []string // --label-columns
	NoHeaders  bool
}

// Write prints the objects of one resource.
func (t *Table) Write(w io.Writer, r *api.Resource, objects []api.Object, now time.Time) error {
	out := newTabWriter(w)
	if !t.NoHeaders {
		writeRow(out, t.headers(r))
	}
	for _, o := range objects {
		writeRow(out, t.row(r, o, now))
	}
	return out.Flush()
}

// newTabWriter aligns columns as kubectl does.
func newTabWriter(w io.Writer) *tabwriter.Writer { return tabwriter.NewWriter(w, 6, 4, 3, ' ', 0) }

func writeRow(w io.Writer, cells []string) {
	io.WriteString(w, strings.Join(cells, "\t")+"\n")
}

func (t *Table) headers(r *api.Resource) []string {
	var all []string
	if t.Namespaces && r.Namespaced {
		all = append(all, "NAMESPACE")
	}
	for i := range r.Columns {
		if t.Wide || !r.Columns[i].Wide {
			all = append(all, strings.ToUpper(r.Columns[i].Name))
		}
	}
	for _, key := range t.LabelKeys {
		all = append(all, strings.ToUpper(key[strings.LastIndexByte(key, '/')+1:]))
	}
	if t.Labels {
		all = append(all, "LABELS")
	}
	return all
}

func (t *Table) row(r *api.Resource, o api.Object, now time.Time) []string {
	var all []string
	if t.Namespaces && r.Namespaced {
		all = append(all, o.GetNamespace())
	}
	for i := range r.Columns {
		c := &r.Columns[i]
		if c.Wide && !t.Wide {
			continue
		}
		cell := oneLine(c.Cell(o, now))
		if t.Kinds && c.Name == "Name" {
			cell = KindName(r) + "/" + cell
		}
		all = append(all, cell)
	}
	for _, key := range t.LabelKeys {
		all = append(all, o.GetLabels()[key])
	}
	if t.Labels {
		all = append(all, labels.FormatLabels(o.GetLabels()))
	}
	return all
}

// oneLine cuts a cell at its first line's end.
func oneLine(cell string) string {
	if i := strings.IndexAny(cell, "\f\n\r"); i >= 0 {
		return cell[:i] + "..."
	}
	return cell
}

// KindName is how kubectl writes a kind in front of a name: deployment.apps.
func KindName(r *api.Resource) string {
	if r.Group == "" {
		return r.Singular
	}
	return r.Singular + "." + r.Group
}
