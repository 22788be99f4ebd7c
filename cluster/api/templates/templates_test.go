package templates

import (
	"errors"
	"regexp"
	"testing"
)

// A new version of sprig must not bring a function unnoticed whose name suggests time, randomness or the machine.
func TestNoSuspectFunctionIsSprigsOwn(t *testing.T) {
	replaced := timeFunctions(Env{}, nil)
	for name, f := range randomFunctions(Env{}) {
		replaced[name] = f
	}
	suspect := regexp.MustCompile(`(?i)rand|^gen|env|host|now|uuid|^date$|zone|todate`)
	for name := range Sprig(Env{}) {
		if suspect.MatchString(name) && replaced[name] == nil {
			t.Errorf("%s is sprig's own", name)
		}
	}
}

func TestTemplatesThatWouldNotEndAreStopped(t *testing.T) {
	for _, source := range []string{
		`{{ until 1000000000 }}`, `{{ untilStep 0 -1000000000 -1 }}`, `{{ seq 1 1000000000 }}`, `{{ repeat 1000000000 "ab" }}`,
		`{{ untilStep 9223372036854775806 9223372036854775807 5 }}`, `{{ nindent 1000000000 "a" }}`, `{{ range 1000000000 }}{{ end }}`,
		`{{ $s := "a" }}{{ range 60 }}{{ $s = print $s $s }}{{ end }}`, `{{ range 100 }}{{ repeat 100000 "a" }}{{ end }}`,
		`{{ define "d" }}{{ template "d" (cat . .) }}{{ end }}{{ template "d" "a" }}`, `{{ repeat 1000000 "a" | replace "a" (repeat 1000000 "b") }}`,
		`{{ $d := dict }}{{ merge $d (dict "a" $d) }}`, `{{ $d := dict }}{{ mustMergeOverwrite $d (dict "a" (list $d)) }}`,
		`{{ regexReplaceAll "a" (repeat 100000 "a") (repeat 100000 "b") }}`, `{{ mustRegexReplaceAll ".+" (repeat 100000 "a") (repeat 100000 "$0") }}`,
		`{{ $l := list 1 }}{{ range 40 }}{{ $l = list $l $l }}{{ end }}{{ $l }}`, `{{ with repeat 1000000 "a" }}{{ with cat . . . . . }}{{ end }}{{ end }}`,
		`{{ $d := dict }}{{ set $d "a" (list $d) }}`,
		`{{ define "a" }}{{ if lt (len .) 60 }}{{ template "a" print . "x" }}{{ template "a" print . "x" }}{{ end }}{{ end }}{{ template "a" "" }}`,
	} {
		b, err := Parse(Sprig(Env{}), false, Source{"t", source})
		if err == nil {
			_, err = b.Render(nil)
		}
		if !errors.Is(err, ErrTooLarge) {
			t.Errorf("%s: %v", source, err)
		}
	}
}

func TestLimitsDoNotChangeWhatATemplateGives(t *testing.T) {
	b, err := Parse(Sprig(Env{}), false,
		Source{"t", `{{ $l := list }}{{ range until 3 }}{{ $l = append $l . }}{{ else }}none{{ end }}{{ $l }} {{ seq 3 }}{{ template "f" "a" }}`},
		Source{"library", `{{ define "f" }}{{ repeat 2 . | indent 1 }} {{ regexReplaceAll "(a)" . "${1}b" }} {{ (merge (dict "k" 1) (dict "k" 2) (dict "l" 3)) }}{{ end }}`})
	if err != nil {
		t.Fatal(err)
	}
	for range 2 {
		if got, err := b.Render(nil); string(got) != "[0 1 2] 1 2 3 aa ab map[k:1 l:3]" {
			t.Errorf("got %q, %v", got, err)
		}
	}
}
