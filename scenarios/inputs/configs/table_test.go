package configs

import (
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/pflag"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	proxyv1alpha1 "k8s.io/kube-proxy/config/v1alpha1"
	schedulerv1 "k8s.io/kube-scheduler/config/v1"
	kubeletv1beta1 "k8s.io/kubelet/config/v1beta1"
)

// Each field of upstream's types has a class, and each row of a table is such a field.
func TestTablesHaveUpstreamsFields(t *testing.T) {
	scheduler := paths(reflect.TypeFor[schedulerv1.KubeSchedulerConfiguration](), "", true)
	scheme := runtime.NewScheme()
	if err := schedulerv1.AddToScheme(scheme); err != nil {
		t.Fatal(err)
	}
	for kind, args := range scheme.KnownTypes(schedulerv1.SchemeGroupVersion) {
		if strings.HasSuffix(kind, "Args") {
			scheduler = append(scheduler, paths(args, "profiles.pluginConfig.args.", true)...)
		}
	}
	kubelet := paths(reflect.TypeFor[kubeletv1beta1.KubeletConfiguration](), "", false)
	kubelet = append(kubelet, "clientCertificateKeyAlgorithm", "serverCertificateKeyAlgorithm") // of v1.38
	for table, fields := range map[*table][]string{
		kubeletTable():              kubelet,
		proxyTable():                paths(reflect.TypeFor[proxyv1alpha1.KubeProxyConfiguration](), "", false),
		tableOf(kindScheduler, nil): scheduler,
	} {
		for _, name := range fields {
			group, isMap := strings.CutSuffix(name, ".*")
			if _, known := table.find(group); !known && (!isMap || !table.hasFields(group)) {
				t.Errorf("%s: %s is in no class", table.name, name)
			}
		}
		for _, name := range table.names() {
			if !slices.ContainsFunc(fields, func(f string) bool {
				group, isMap := strings.CutSuffix(f, ".*")
				return within(group, name) || isMap && within(name, group)
			}) {
				t.Errorf("%s has no field %s", table.name, name)
			}
		}
	}
}

// paths lists the fields of a type as files name them, and those of the entries of lists if intoLists is set. Anything may
// follow the name of a map.
func paths(t reflect.Type, prefix string, intoLists bool) []string {
	for t.Kind() == reflect.Pointer || intoLists && t.Kind() == reflect.Slice {
		t = t.Elem()
	}
	switch name := strings.TrimSuffix(prefix, "."); {
	case t == reflect.TypeFor[metav1.TypeMeta](), t == reflect.TypeFor[runtime.RawExtension]():
		return nil
	case t.Kind() == reflect.Map:
		return []string{name + ".*"}
	case t.Kind() != reflect.Struct, t == reflect.TypeFor[metav1.Duration]():
		return []string{name}
	}
	var all []string
	for field := range t.Fields() {
		switch name, _, _ := strings.Cut(field.Tag.Get("json"), ","); {
		case name != "":
			all = append(all, paths(field.Type, prefix+name+".", intoLists)...)
		case field.Anonymous:
			all = append(all, paths(field.Type, prefix, intoLists)...)
		}
	}
	return all
}

func TestTablesAreWellFormed(t *testing.T) {
	files, err := tables.ReadDir("tables")
	if err != nil {
		t.Fatal(err)
	}
	for _, f := range files {
		seen := map[string]bool{}
		for _, r := range tableOf(strings.TrimSuffix(f.Name(), ".txt"), nil).rows {
			if seen[r.name] || !slices.Contains([]class{simulated, ignored, assumed, refused, alias}, r.class) || r.class == assumed && r.explanation == "" {
				t.Errorf("%s: %+v is there twice, has no class, or lacks an explanation", f.Name(), r)
			}
			seen[r.name] = true
		}
	}
	fields := kubeletTable()
	for _, r := range tableOf("kubelet", nil).rows {
		if _, known := fields.find(r.values[0]); r.class == alias && !known && !fields.hasFields(r.values[0]) {
			t.Errorf("the argument %s stands for %s, which is no field", r.name, r.values[0])
		}
	}
	for _, table := range []*table{fields, proxyTable()} {
		table.flags.VisitAll(func(f *pflag.Flag) {
			if slices.ContainsFunc(table.rows, func(r row) bool { return r.name == f.Name }) {
				t.Errorf("%s: %s is simulated, but has a row", table.name, f.Name)
			}
		})
	}
}
