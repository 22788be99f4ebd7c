package docs

import (
	"errors"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"maps"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
)

// surroundings declares what the reader's own code has around a fragment of the manual.
const surroundings = `
var (
	t           *testing.T
	s, scenario *scenarios.Scenario
	all, _      = scenarios.Load("")
	result, _   = hunt.Run(t.Context(), s, hunt.Options{})
	c           *hunttest.Cluster
	pods        fault.Selector
	testEnv     *envtest.Environment
	New         func(context.Context, runtime.Object, framework.Handle) (framework.Plugin, error)
	RunSpecs    func(*testing.T, string)
	testMain    func(*testing.M)
)

type MyArgs struct {
	runtime.Object
	Limit int
}
`

// fragmentForms complete a fragment: declarations, statements, or actions for rapid's Repeat.
var fragmentForms = []struct{ before, after string }{
	{"", ""},
	{"func _() {", "}"},
	{"var _ = map[string]func(*rapid.T){", "}"},
}

// otherImports are those that fragments need, and that no complete sample has.
var otherImports = []string{"k8s.io/client-go/kubernetes", "github.com/pingcap/failpoint"}

// shownPath matches a package's path in backticks, or in the imports of a sample.
var shownPath = regexp.MustCompile("(?m)`((?:cluster|cmd|reports|scenarios|sim|workloads)(?:/\\w+)+)`|`(" + module + "[\\w/]+)`")

// checker type-checks the Go of some pages.
type checker struct {
	files    *token.FileSet
	packages *packages
	// paths has the import path of each package that a fragment or name may use.
	paths map[string]string
	// checked has "PAGE NAME" for each name that was found.
	checked  map[string]bool
	problems []string
}

// checkPages returns the problems of the Go in some pages, each with its page and line.
func checkPages(t *testing.T, pages map[string]string) []string {
	t.Helper()
	c, all := readPages(pages)
	return c.checkAll(t, all)
}

// readPages returns the Go of some pages, and a checker that knows the paths of packages that they show.
func readPages(pages map[string]string) (c *checker, all []shown) {
	c = &checker{files: token.NewFileSet(), paths: map[string]string{}, checked: map[string]bool{}}
	for _, page := range slices.Sorted(maps.Keys(pages)) {
		all = append(all, shownIn(page, pages[page])...)
		c.learnShownPaths(pages[page])
	}
	return c, all
}

func (c *checker) checkAll(t *testing.T, all []shown) []string {
	t.Helper()
	c.packages = compilePackages(t, c.files, c.learnImports(all))
	slices.SortStableFunc(all, func(a, b shown) int { return int(a.form - b.form) }) // A bare name refers to the other forms.
	for _, s := range all {
		if err := c.check(s); err != nil {
			c.problems = append(c.problems, fmt.Sprintf("%s:%d: %v", s.page, s.line, err))
		}
	}
	return c.problems
}

func (c *checker) learnShownPaths(text string) {
	for _, m := range shownPath.FindAllStringSubmatch(text, -1) {
		c.paths[path.Base(m[0][1:len(m[0])-1])] = module + m[1] + strings.TrimPrefix(m[2], module)
	}
}

// learnImports completes paths, and returns all that the samples need. If the manual does not show the path of a package of ours, it
// is at the top of the repository, or in scenarios.
func (c *checker) learnImports(all []shown) []string {
	needed := slices.Clone(otherImports)
	for _, s := range all {
		if file, err := parser.ParseFile(c.files, "", s.text, parser.ImportsOnly); err == nil {
			for _, spec := range file.Imports {
				imported, _ := strconv.Unquote(spec.Path.Value) // The parser has checked it.
				needed = append(needed, imported)
			}
		}
	}
	for _, imported := range needed {
		c.paths[path.Base(imported)] = imported
	}
	for _, s := range append(all, shown{text: surroundings}) {
		for _, m := range selector.FindAllStringSubmatch(s.text, -1) {
			for _, folder := range []string{m[1], "scenarios/" + m[1]} {
				sources, _ := filepath.Glob(filepath.Join(repository, folder, "*.go")) // The pattern is valid.
				if len(sources) > 0 && c.paths[m[1]] == "" {
					c.paths[m[1]] = module + folder
				}
			}
			if c.paths[m[1]] != "" {
				needed = append(needed, c.paths[m[1]])
			}
		}
	}
	return needed
}

func (c *checker) check(s shown) error {
	switch s.form {
	case bare:
		if !c.checked[s.page+" "+s.text] {
			return fmt.Errorf("no sample or table of this page has %s: write it with its package", s.text)
		}
		return nil
	case qualified:
		return c.checkName(s)
	}
	located := fmt.Sprintf("\n//line %s:%d\n%s\n", s.page, s.line, s.text)
	if file, err := parser.ParseFile(c.files, "", located, 0); err == nil {
		c.compile(s.page, file, true)
		return nil
	}
	var problems []error
	for _, f := range fragmentForms {
		file, err := c.parseFragment(f.before + located + f.after)
		if err == nil {
			c.compile(s.page, file, false)
			return nil
		}
		problems = append(problems, err)
	}
	return fmt.Errorf("this is not Go: %w", errors.Join(problems...))
}

// parseFragment adds surroundings and imports to some declarations.
func (c *checker) parseFragment(declarations string) (*ast.File, error) {
	text, imports := surroundings+declarations, map[string]bool{}
	for _, m := range regexp.MustCompile(`\b(\w+)\.[A-Z]`).FindAllStringSubmatch(text, -1) {
		if c.paths[m[1]] != "" {
			imports[fmt.Sprintf("import %s %q\n", m[1], c.paths[m[1]])] = true
		}
	}
	return parser.ParseFile(c.files, "surroundings", "package sample\n"+strings.Join(slices.Sorted(maps.Keys(imports)), "")+text, 0)
}

// unused matches the errors that a fragment has only because the code after it is missing.
var unused = regexp.MustCompile(`declared and not used|imported (as \w+ )?and not used|\) is not used$`)

// compile records the errors of a file, and the names that it uses.
func (c *checker) compile(page string, file *ast.File, isWhole bool) *types.Package {
	config := types.Config{Importer: c.packages, Error: func(err error) {
		if (isWhole || !unused.MatchString(err.Error())) && !slices.Contains(c.problems, err.Error()) {
			c.problems = append(c.problems, err.Error())
		}
	}}
	info := &types.Info{Uses: map[*ast.Ident]types.Object{}}
	compiled, _ := config.Check("sample", c.files, []*ast.File{file}, info) // config.Error has seen the error.
	for name := range info.Uses {
		if c.files.Position(name.Pos()).Filename == page {
			c.checked[page+" "+name.Name] = true
		}
	}
	return compiled
}

// checkName follows a name from its package, or from a variable of surroundings.
func (c *checker) checkName(s shown) error {
	words := strings.Split(s.text, ".")
	found, rest, err := c.firstObject(words)
	if err != nil {
		return err
	}
	for _, word := range rest {
		if found != nil {
			found = member(found.Type(), word)
		}
	}
	if found == nil || !found.Exported() {
		return fmt.Errorf("%s does not exist", s.text)
	}
	for _, word := range words {
		c.checked[s.page+" "+word] = true
	}
	return nil
}

// firstObject returns the declaration with which a name begins, or nil, and the remaining words.
func (c *checker) firstObject(words []string) (types.Object, []string, error) {
	if c.paths[words[0]] != "" {
		imported, err := c.packages.Import(c.paths[words[0]])
		if err != nil {
			return nil, nil, fmt.Errorf("import %s: %w", c.paths[words[0]], err)
		}
		return imported.Scope().Lookup(words[1]), words[2:], nil
	}
	file, err := c.parseFragment("")
	if err != nil {
		return nil, nil, err
	}
	if variable := c.compile("", file, false).Scope().Lookup(words[0]); variable != nil {
		return variable, words[1:], nil
	}
	const advice = "write a name of ours with its package, and show the package's path; add another project's package to notOurs"
	return nil, nil, fmt.Errorf("there is no package %s: %s", words[0], advice)
}

// member returns a field or method of a type, or nil. For a field, * in the name stands for any letters.
func member(owner types.Type, name string) types.Object {
	if fields, ok := owner.Underlying().(*types.Struct); ok {
		for field := range fields.Fields() {
			if matches, _ := path.Match(name, field.Name()); matches { // A malformed pattern matches nothing.
				return field
			}
		}
	}
	found, _, _ := types.LookupFieldOrMethod(owner, true, nil, name)
	return found
}

// manual returns the repository's README and the pages.
func manual(t *testing.T) map[string]string {
	t.Helper()
	names, err := filepath.Glob("*.md")
	if err != nil {
		t.Fatal(err)
	}
	pages := map[string]string{}
	for _, name := range append(names, filepath.Join(repository, "README.md")) {
		text, err := os.ReadFile(name)
		if err != nil {
			t.Fatal(err)
		}
		pages[filepath.Base(name)] = string(text)
	}
	return pages
}

// .ci/api/README.md says what is checked, and what to do if this test fails.
func TestTheGoCodeOfTheManualCompiles(t *testing.T) {
	for _, problem := range checkPages(t, manual(t)) {
		t.Error(problem)
	}
}

func TestMistakesInGoCodeAreNoticed(t *testing.T) {
	block := func(text string) string { return "```go\n" + text + "\n```" }
	mistakes := []struct{ text, want string }{
		{block("package main\nimport \"" + module + "gone\"\nvar _ = gone.Name"), ":3: could not import"},
		{block("package main\nvar _ scenarios.Options"), ":3: undefined: scenarios"},
		{block("func f() { scenarios.Gone() }"), ":2: undefined: scenarios.Gone"},
		{block("o := hunt.Options{Gone: 1}"), ":2: unknown field Gone"},
		{block(`"crash": c.Gone(),`), ":2: c.Gone undefined"},
		{block("if {"), ":2: this is not Go"},
		{"Call `hunttest.Check(t, scenario)`.", ":1: not enough arguments"},
		{"Call `envtest.Test(t, 1)`.", ":1: cannot use 1"},
		{"Call `envtest.Gone`.", ":1: envtest.Gone does not exist"},
		{"Set `scenarios.Options.Gone`.", ":1: scenarios.Options.Gone does not exist"},
		{"Call `testEnv.Gone`.", ":1: testEnv.Gone does not exist"},
		{"Call `removed.Run`.", ":1: there is no package removed"},
		{"Set `Options.Seed`.", ":1: there is no package Options"},
		{"| method of `hunttest.Cluster` | use |\n| --- | --- |\n| `Apply`, `Gone` | none |", ":3: hunttest.Cluster.Gone does not exist"},
		{"| field of `envtest.Environment` | use |\n| --- | --- |\n| `Gone*` | none |", ":3: envtest.Environment.Gone* does not exist"},
		{"# In Go\nCall `Settle`.", ":2: no sample or table of this page has Settle"},
	}
	pages := manual(t)
	for i, m := range mistakes {
		pages[fmt.Sprintf("mistake-%d.md", i)] = m.text
	}
	problems := strings.Join(checkPages(t, pages), "\n")
	for i, m := range mistakes {
		if want := fmt.Sprintf("mistake-%d.md%s", i, m.want); !strings.Contains(problems, want) {
			t.Errorf("no problem has %q:\n%s", want, problems)
		}
	}
}
