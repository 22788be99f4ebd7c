package templates

import (
	"fmt"
	"math"
	"reflect"
	"regexp"
	"slices"
	"strings"
	text "text/template"
)

// contains reports whether a value is a dictionary or has it as a part. It also returns true once it has visited left values.
func contains(value any, d map[string]any, left *int) bool {
	if *left--; *left < 0 {
		return true
	}
	switch v := value.(type) {
	case []any:
		return slices.ContainsFunc(v, func(part any) bool { return contains(part, d, left) })
	case map[string]any:
		for _, part := range v { //sim:unordered any order gives the same answer
			if contains(part, d, left) {
				return true
			}
		}
		return reflect.ValueOf(v).Pointer() == reflect.ValueOf(d).Pointer()
	}
	return false
}

func check(size float64, most int) {
	if size > float64(most) {
		panic(fmt.Errorf("a value of length %.0f is %w", size, ErrTooLarge))
	}
}

// checkCycles panics if a value has a dictionary as a part, or if it has too many parts, as one with a cycle does.
func checkCycles(value any, d map[string]any) {
	if left := maxTurns; contains(value, d, &left) {
		panic(fmt.Errorf("a dictionary that contains itself, or more than %d values, is %w", maxTurns, ErrTooLarge))
	}
}

// limited returns those of sprig's functions whose result can be much larger than their arguments. They panic, which is an error of the template.
func limited(sprig text.FuncMap) text.FuncMap {
	count := func(first, last, step int) {
		for _, n := range []int{first, last, step} {
			check(math.Abs(float64(n)), 1<<53) // Sprig's loops must not overflow.
		}
		check(math.Abs(float64(last-first))/max(math.Abs(float64(step)), 1), maxTurns)
	}
	indent := func(name string) func(int, string) string {
		return func(n int, s string) string {
			check(float64(n)*float64(strings.Count(s, "\n")+1), maxBytes)
			return sprig[name].(func(int, string) string)(n, s)
		}
	}
	return text.FuncMap{
		"indent": indent("indent"), "nindent": indent("nindent"),
		"repeat": func(n int, s string) string {
			check(float64(n)*float64(len(s)), maxBytes)
			return strings.Repeat(s, n)
		},
		"replace": func(old, replacement, s string) string {
			check(float64(strings.Count(s, old))*float64(len(replacement)), maxBytes)
			return strings.ReplaceAll(s, old, replacement)
		},
		"set": func(d map[string]any, key string, value any) map[string]any {
			checkCycles(value, d)
			d[key] = value
			return d
		},
		"until": func(n int) []int {
			count(0, n, 1)
			return sprig["until"].(func(int) []int)(n)
		},
		"untilStep": func(first, limit, step int) []int {
			count(first, limit, step)
			return sprig["untilStep"].(func(int, int, int) []int)(first, limit, step)
		},
		"seq": func(n ...int) string {
			switch len(n) {
			case 1:
				count(1, n[0], 1)
			case 2:
				count(n[0], n[1], 1)
			case 3:
				count(n[0], n[2], n[1])
			}
			return sprig["seq"].(func(...int) string)(n...)
		},
	}
}

// limitedMerges returns sprig's functions that merge dictionaries, which can make one contain itself.
func limitedMerges(sprig text.FuncMap) text.FuncMap {
	type dictionary = map[string]any
	merge := func(name string) func(dictionary, ...dictionary) (any, error) {
		return func(into dictionary, sources ...dictionary) (any, error) {
			for _, source := range sources {
				merged, err := sprig[name].(func(dictionary, ...dictionary) (any, error))(into, source)
				if err != nil {
					return nil, err
				}
				into, _ = merged.(dictionary)
				checkCycles(into, dictionary{})
			}
			return into, nil
		}
	}
	keeping, overwriting := merge("mustMerge"), merge("mustMergeOverwrite")
	return text.FuncMap{"merge": keeping, "mustMerge": keeping, "mergeOverwrite": overwriting, "mustMergeOverwrite": overwriting}
}

// limitedReplacements returns sprig's functions that replace the matches of a regular expression.
func limitedReplacements(sprig text.FuncMap) text.FuncMap {
	replace := func(name string) func(pattern, s, replacement string) (string, error) {
		return func(pattern, s, replacement string) (string, error) {
			compiled, err := regexp.Compile(pattern)
			if err != nil {
				return "", err
			}
			matches := len(compiled.FindAllStringIndex(s, -1))
			check(float64(matches*len(replacement)+len(s)*strings.Count(replacement, "$")), maxBytes)
			return sprig[name].(func(string, string, string) (string, error))(pattern, s, replacement)
		}
	}
	expanding, literal := replace("mustRegexReplaceAll"), replace("mustRegexReplaceAllLiteral")
	return text.FuncMap{
		"regexReplaceAll": expanding, "mustRegexReplaceAll": expanding, "regexReplaceAllLiteral": literal, "mustRegexReplaceAllLiteral": literal,
	}
}
