package clusterloader

import (
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"
	"math"
	"math/rand"
	"strconv"
	"strings"
	"text/template"

	yamlv2 "go.yaml.in/yaml/v2"

	"github.com/fauxkube/fauxkube/scenarios/format"
)

// functions returns those of ClusterLoader2's pkg/config/template_functions.go. Their arguments are whatever the template has. Package
// template turns a panic of a function into an error with its line.
func (ts *templates) functions() template.FuncMap {
	zeros := func(n any) []int { return make([]int, ts.spend(n)) }
	all := template.FuncMap{
		"Ceil":         func(n any) float64 { return math.Ceil(number(n)) },
		"Mod":          func(a, b any) int { return whole(a) % whole(b) },
		"DefaultParam": func(given, otherwise any) any { return choose(given != nil, given, otherwise) },
		"IfThenElse":   choose,
		"Concat":       func(parts ...string) string { return ts.spent(strings.Join(parts, "")) },
		"Lowercase":    strings.ToLower,
		"StringSplit":  func(s string) []string { return strings.Split(s, ",") },
		"YamlQuote":    ts.yamlQuote,
		"Seq":          zeros,
		"SliceOfZeros": zeros,
		"Loop": func(n any) []int {
			list := zeros(n)
			for i := range list {
				list[i] = i
			}
			return list
		},
		"RandInt":      func(most any) int { return ts.between(0, whole(most)) },
		"RandIntRange": func(least, most any) int { return ts.between(whole(least), whole(most)) },
		"RandData":     func(n any) string { return randomText(ts.spend(n), ts.random(math.MaxInt64)) },
		"RandDataWithSeed": func(n any, seed string) string {
			sum := sha256.Sum256([]byte(seed))
			return randomText(ts.spend(n), int64(binary.BigEndian.Uint64(sum[:])))
		},
		"IncludeFile":      ts.include,
		"IncludeEmbedFile": func(path string) (string, error) { return ts.include(ts.file(path)) },
	}
	// ClusterLoader2 renders with google/safetext, which adds these. They only tell its check for YAML injection which values to examine.
	unchanged := func(value any) any { return value }
	all["StructuralData"], all["ApplyInjectionDetection"] = unchanged, unchanged
	addArithmetic(all)
	return all
}

// addArithmetic adds AddFloat, AddInt and so on. The Int functions calculate with fractions too, and truncate the result.
func addArithmetic(all template.FuncMap) {
	add := func(name string, binary bool, combine func(a, b float64) float64) {
		fold := func(first any, rest ...any) float64 {
			if binary && len(rest) != 1 {
				panic(errors.New("want two numbers"))
			}
			result := number(first)
			for _, n := range rest {
				result = combine(result, number(n))
			}
			return result
		}
		all[name+"Float"], all[name+"Int"] = fold, func(first any, rest ...any) int { return whole(fold(first, rest...)) }
	}
	add("Add", false, func(a, b float64) float64 { return a + b })
	add("Multiply", false, func(a, b float64) float64 { return a * b })
	add("Max", false, math.Max)
	add("Min", false, math.Min)
	add("Subtract", true, func(a, b float64) float64 { return a - b })
	add("Divide", true, func(a, b float64) float64 {
		if b == 0 {
			panic(errors.New("division by zero"))
		}
		return a / b
	})
}

func number(value any) float64 {
	n, err := strconv.ParseFloat(fmt.Sprint(value), 64)
	if err != nil {
		panic(fmt.Errorf("%v is not a number", value))
	}
	return n
}

// whole truncates a number. It refuses those whose conversion differs between processors.
func whole(value any) int {
	n := number(value)
	if math.IsNaN(n) || math.Abs(n) > 1<<62 {
		panic(fmt.Errorf("%v is too large", value))
	}
	return int(n)
}

func choose(condition bool, then, otherwise any) any {
	if condition {
		return then
	}
	return otherwise
}

// spend counts the elements of a list or text that a function is about to produce, and returns their number.
func (ts *templates) spend(size any) int {
	n := whole(size)
	if n < 0 || n > format.MaxFileBytes-ts.elements {
		panic(fmt.Errorf("%d elements: the lists and texts of a template may have %d in all", n, format.MaxFileBytes))
	}
	ts.elements += n
	return n
}

func (ts *templates) spent(text string) string {
	ts.spend(len(text))
	return text
}

// between draws a number. Both limits are possible.
func (ts *templates) between(least, most int) int {
	if least >= most {
		return least
	}
	return least + int(ts.random(int64(most-least)+1))
}

func randomText(length int, seed int64) string {
	if length == 0 {
		return ""
	}
	const characters = "0123456789abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ"
	source, text := rand.New(rand.NewSource(seed)), make([]byte, length)
	for i := range text {
		text[i] = characters[source.Intn(len(characters))]
	}
	return string(text)
}

// yamlQuote returns a text as a YAML scalar whose further lines are indented by two blanks for each level.
func (ts *templates) yamlQuote(text string, levels int) (string, error) {
	quoted, err := yamlv2.Marshal(text)
	ts.spend(float64(levels) * float64(strings.Count(string(quoted), "\n")))
	return strings.ReplaceAll(string(quoted), "\n", "\n"+strings.Repeat("  ", levels)), err
}

func (ts *templates) include(file string) (string, error) {
	data, err := ts.read(file)
	return ts.spent(string(data)), err
}
