package main

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/fauxkube/fauxkube/cmd/internal/released"
)

// importer has the packages that were checked so far.
type importer map[string]*types.Package

func (i importer) Import(path string) (*types.Package, error) { return i[path], nil }

// describe returns the API of the package m/p. Source before a line "---" is that of the package m/internal/q, which p imports.
func describe(t *testing.T, source string) released.Present {
	t.Helper()
	a, known, files := newAPI("m"), importer{}, token.NewFileSet()
	check := func(path, source string) {
		file, err := parser.ParseFile(files, path, source, 0)
		if err == nil {
			known[path], err = (&types.Config{Importer: known}).Check(path, files, []*ast.File{file}, nil)
		}
		if err != nil {
			t.Fatal(err)
		}
		a.packages = append(a.packages, known[path])
	}
	if internal, public, ok := strings.Cut(source, "\n---\n"); ok {
		check("m/internal/q", "package q; "+internal)
		source = `import "m/internal/q"; ` + public
	}
	check("m/p", "package p; "+source)
	return a.describe()
}

func TestChanges(t *testing.T) {
	for _, c := range []struct{ name, before, after, broken string }{
		{"function removed", "func F() {}", "", "func F()"},
		{"parameter changed", "func F(int) {}", "func F(int64) {}", "func F(int)"},
		{"no longer variadic", "func F(...int) {}", "func F([]int) {}", "func F(...int)"},
		{"result added", "func F() {}", "func F() error { return nil }", "func F()"},
		{"constant gets a type", "const C = 1", "const C int = 1", "const C untyped int"},
		{"variable changed", "var V int", "var V string", "var V int"},
		{"constraint narrowed", "func F[T any](T) {}", "func F[T comparable](T) {}", "func F[$0 any]($0)"},
		{"field removed", "type T struct{ A, B int }", "type T struct{ A int }", "field T.B int"},
		{"field moved to an embedded struct", "type T struct{ A int }", "type E struct{ A int }; type T struct{ E }", "field T.A int"},
		{"promoted field ambiguous", "type e struct{ A int }; type T struct{ e }", "type e struct{ A int }; type f e; type T struct{ e; f }", "field T.A int, promoted"},
		{"method removed", "type T int; func (*T) M() {}", "type T int", "method (*T) M()"},
		{"receiver becomes a pointer", "type T int; func (T) M() {}", "type T int; func (*T) M() {}", "method (T) M()"},
		{"method of a hidden type removed", "type t int; func (t) M() {}; var V t", "type t int; var V t", "method (t) M()"},
		{"method added to an interface", "type I interface{ M() }", "type I interface{ M(); N() }", "type I interface{M}"},
		{"interface sealed", "type I interface{ M() }", "type I interface{ M(); n() }", "type I interface{M}"},
		{"implementation lost", "type I interface{ m() }; type T int; func (T) m() {}", "type I interface{ m() }; type T int", "type I is implemented by p.T"},
		{"comparability lost", "type T struct{ A int }", "type T struct{ A int; b []int }", "type T is comparable"},
		{"alias becomes a type", "type T int; type A = T", "type T int; type A int", "type A = p.T"},
		{"field lost in a move", "type T struct{ A int }", "type U struct{}\n---\ntype T = q.U", "field T.A int"},
		{"hidden field lost in a move", "type t struct{ A int }; var V t", "type U struct{}\n---\ntype t = q.U; var V t", "field t.A int"},
		{"copied instead of moved", "type T int; func F(T) {}", "type T int\n---\ntype T int; func F(q.T) {}", "func F(p.T)"},

		{"additions", "type T struct{ A int }", "type T struct{ A, B int }; func (T) M() {}; func F() {}", ""},
		{"names of parameters", "func F[T any](a T, b []byte, c any) {}", "func F[U any](x U, y []uint8, z interface{}) {}", ""},
		{"receiver becomes a value", "type T int; func (*T) M() {}", "type T int; func (T) M() {}", ""},
		{"method added to a sealed interface", "type I interface{ M(); n() }", "type I interface{ M(); N(); n() }", ""},
		{"renamed behind an alias", "type T struct{ Next *T }; func F(...T) {}", "type U struct{ Next *U }; type T = U; func F(...U) {}", ""},
		{
			"moved behind an alias", "type T struct{ Next *T }; func (T) M(map[string]T) {}; func F(T) {}",
			"type U struct{ Next *U }; func (U) M(map[string]U) {}\n---\ntype T = q.U; func F(q.U) {}", "",
		},
		{"hidden type moved", "type t struct{ A int }; var V t", "type U struct{ A int }\n---\ntype t = q.U; var V t", ""},
		{"moved again", "type U int\n---\ntype T = q.U; var V T", "type W int\n---\ntype T = q.W; var V T", ""},
		{"generic type moved", "type T[E any] struct{ V E }; var V T[int]", "type U[X any] struct{ V X }\n---\ntype T[E any] = q.U[E]; var V T[int]", ""},
	} {
		t.Run(c.name, func(t *testing.T) {
			folder := t.TempDir()
			write(t, filepath.Join(folder, "1.txt"), strings.Join(describe(t, c.before).Features, "\n"))
			list, err := released.Read(folder)
			if err != nil {
				t.Fatal(err)
			}
			err = list.Check(describe(t, c.after))
			if c.broken == "" && err != nil || c.broken != "" && !strings.Contains(fmt.Sprintln(err), ": p: "+c.broken+"\n") {
				t.Errorf("got %v, want broken: %q", err, c.broken)
			}
		})
	}
}

func write(t *testing.T, file, text string) {
	t.Helper()
	if err := os.MkdirAll(filepath.Dir(file), 0o755); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(file, []byte(text), 0o644); err != nil {
		t.Fatal(err)
	}
}

func TestModuleIsListedAndChecked(t *testing.T) {
	module, list := t.TempDir(), t.TempDir()
	write(t, filepath.Join(module, "go.mod"), "module m\ngo 1.26\n")
	write(t, filepath.Join(module, "p/p.go"), "package p; type T int; func F(T) {}")
	write(t, filepath.Join(module, "internal/q/q.go"), "package q; func Private() {}")
	if err := run(module, list, "1.txt"); err != nil {
		t.Fatal(err)
	}
	write(t, filepath.Join(module, "internal/q/q.go"), "package q; type U int")
	write(t, filepath.Join(module, "p/p.go"), `package p; import "m/internal/q"; type T = q.U; func F(T) {}; func G() {}`)
	if err := run(module, list, ""); err != nil {
		t.Errorf("after a move: %v", err)
	}
	if err := run(module, list, "2.txt"); err != nil {
		t.Fatal(err)
	}
	if added, err := os.ReadFile(filepath.Join(list, "2.txt")); string(added) != "p: func G()\n" {
		t.Errorf("appended %q, %v", added, err)
	}
	if err := os.RemoveAll(filepath.Join(module, "p")); err != nil {
		t.Fatal(err)
	}
	if err := run(module, list, ""); !strings.Contains(fmt.Sprint(err), "1.txt:1: released, but removed or changed: p: func F(p.T)") {
		t.Errorf("without the package: %v", err)
	}
}
