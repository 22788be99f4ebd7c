// Package codes reports codes of findings and notes that have no row in reports/internal/codes, and so would be missing from the manual.
//
// It checks each constant of the type reports.Code, also a plain string that becomes one as an argument or in a field.
// It cannot import the table, which is internal to reports, so it reads the table's source.
package codes

import (
	"fmt"
	"go/ast"
	"go/constant"
	"go/parser"
	"go/token"
	"go/types"
	"path/filepath"
	"strconv"
	"strings"

	"golang.org/x/tools/go/analysis"
)

// Analyzer reports codes without a row outside of tests.
var Analyzer = &analysis.Analyzer{Name: "codes", Doc: "each code of a finding or note has a row in the table of codes", Run: run}

const (
	module = "github.com/fauxkube/fauxkube/"
	table  = "reports/internal/codes"
)

// use is a constant of the type reports.Code.
type use struct {
	code string
	pos  token.Pos
}

func run(pass *analysis.Pass) (any, error) {
	var uses []use
	for _, file := range pass.Files {
		if !strings.HasSuffix(pass.Fset.Position(file.Pos()).Filename, "_test.go") {
			uses = append(uses, usesIn(pass.TypesInfo, file)...)
		}
	}
	if len(uses) == 0 {
		return nil, nil
	}
	folder := filepath.Dir(pass.Fset.Position(uses[0].pos).Filename)
	root := strings.TrimSuffix(folder, filepath.FromSlash(strings.TrimPrefix(pass.Pkg.Path(), module)))
	rows, err := readRows(filepath.Join(root, table))
	if err != nil {
		return nil, err
	}
	for _, u := range uses {
		if !rows[u.code] {
			pass.Reportf(u.pos, "the code %q has no row in %s", u.code, table)
		}
	}
	return nil, nil
}

// usesIn returns the codes in a file. The empty code stands for none.
func usesIn(info *types.Info, file *ast.File) (uses []use) {
	ast.Inspect(file, func(n ast.Node) bool {
		e, isExpression := n.(ast.Expr)
		if !isExpression || !isCode(info.TypeOf(e)) {
			return true
		}
		value := info.Types[e].Value
		if value != nil && constant.StringVal(value) != "" {
			uses = append(uses, use{code: constant.StringVal(value), pos: e.Pos()})
		}
		_, isSum := e.(*ast.BinaryExpr) // Its operands are no codes, as in "a " + code.
		return value == nil && !isSum
	})
	return uses
}

func isCode(t types.Type) bool {
	named, ok := types.Unalias(t).(*types.Named)
	return ok && named.Obj().Name() == "Code" && named.Obj().Pkg().Path() == module+"reports"
}

// readRows returns the codes that have a row in the files of a folder.
func readRows(folder string) (map[string]bool, error) {
	paths, err := filepath.Glob(filepath.Join(folder, "*.go"))
	if err != nil || len(paths) == 0 {
		return nil, fmt.Errorf("%s has no table of codes", folder)
	}
	rows := map[string]bool{}
	for _, path := range paths {
		if strings.HasSuffix(path, "_test.go") {
			continue
		}
		file, err := parser.ParseFile(token.NewFileSet(), path, nil, parser.SkipObjectResolution)
		if err != nil {
			return nil, err
		}
		for n := range ast.Preorder(file) {
			rows[codeOfRow(n)] = true
		}
	}
	return rows, nil
}

// codeOfRow returns the string in a field such as Code: "not-ready", and "" for any other node.
func codeOfRow(n ast.Node) string {
	field, ok := n.(*ast.KeyValueExpr)
	if !ok || types.ExprString(field.Key) != "Code" {
		return ""
	}
	code, _ := strconv.Unquote(types.ExprString(field.Value)) // Anything but a literal gives "".
	return code
}
