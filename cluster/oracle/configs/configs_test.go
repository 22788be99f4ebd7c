package configs

import (
	"go/ast"
	"go/parser"
	"go/token"
	"os"
	"os/exec"
	"path/filepath"
	"reflect"
	"regexp"
	"strconv"
	"strings"
	"testing"
)

// upstream returns the path of a file of k8s.io/kubernetes.
func upstream(t *testing.T, path string) string {
	t.Helper()
	folder, err := exec.Command("go", "list", "-m", "-f", "{{.Dir}}", "k8s.io/kubernetes").Output()
	if err != nil {
		t.Fatal(err)
	}
	return filepath.Join(strings.TrimSpace(string(folder)), path)
}

func read(t *testing.T, path string) string {
	t.Helper()
	data, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return string(data)
}

type row struct{ class, values string }

func table(t *testing.T, name string) map[string]row {
	rows := map[string]row{}
	for line := range strings.Lines(read(t, "../../../scenarios/inputs/configs/tables/"+name+".txt")) {
		line, _, _ = strings.Cut(line, ": ")
		if words := strings.Fields(line); len(words) > 0 && words[0] != "#" {
			for _, word := range words[1:] {
				name, values, _ := strings.Cut(word, "=")
				rows[name] = row{words[0], values}
			}
		}
	}
	return rows
}

func TestKubeadmsFieldsHaveAClass(t *testing.T) {
	for version, path := range map[string]string{
		"v1beta3": fileOf(t, "v1.36.8", "cmd/kubeadm/app/apis/kubeadm/v1beta3/types.go"), // v1.37 has removed it.
		"v1beta4": upstream(t, "cmd/kubeadm/app/apis/kubeadm/v1beta4/types.go"),
	} {
		file, err := parser.ParseFile(token.NewFileSet(), path, nil, 0)
		if err != nil {
			t.Fatal(err)
		}
		structs := map[string]*ast.StructType{}
		for n := range ast.Preorder(file) {
			if spec, ok := n.(*ast.TypeSpec); ok {
				structs[spec.Name.Name], _ = spec.Type.(*ast.StructType)
			}
		}
		for _, kind := range []string{"ClusterConfiguration", "InitConfiguration", "JoinConfiguration"} {
			for _, name := range unclassified(table(t, kind), structs, structs[kind], "") {
				t.Errorf("%s %s: %s is in no class", version, kind, name)
			}
		}
	}
}

// unclassified lists the fields of a struct, and of the structs in it, that have no row.
func unclassified(rows map[string]row, structs map[string]*ast.StructType, s *ast.StructType, prefix string) []string {
	var missing []string
	for _, field := range s.Fields.List {
		tag, _ := strconv.Unquote(field.Tag.Value)
		name, _, _ := strings.Cut(reflect.StructTag(tag).Get("json"), ",")
		of := field.Type
		if pointer, ok := of.(*ast.StarExpr); ok {
			of = pointer.X
		}
		var inner *ast.StructType
		if local, ok := of.(*ast.Ident); ok {
			inner = structs[local.Name]
		}
		switch path := prefix + name; {
		case name == "" && inner != nil:
			missing = append(missing, unclassified(rows, structs, inner, prefix)...)
		case name == "", rows[path].class != "", rows[path+".*"].class != "":
		case inner != nil:
			missing = append(missing, unclassified(rows, structs, inner, path+".")...)
		default:
			missing = append(missing, path)
		}
	}
	return missing
}

func TestKubeletsArgumentsHaveAClass(t *testing.T) {
	rows := table(t, "kubelet")
	flags := regexp.MustCompile(`fs\.\w*Var\w*\([^"\n]*"([a-z0-9-]+)"`).FindAllStringSubmatch(read(t, upstream(t, "cmd/kubelet/app/options/options.go")), -1)
	if len(flags) < 100 {
		t.Fatalf("found only %d arguments", len(flags))
	}
	for _, flag := range flags {
		if rows[flag[1]].class == "" {
			t.Errorf("--%s is in no class", flag[1])
		}
	}
}
