package secrets

import (
	"cmp"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"regexp"
	"strconv"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/scenarios/internal/files/freetext"
	"github.com/fauxkube/fauxkube/sim/sorting"
)

// Mask takes the place of a value.
const Mask = freetext.Mask

// The lengths from which a value is replaced between quotes, and everywhere.
const (
	minQuotedLength   = 4
	minDistinctLength = 8
)

// Set contains the values of Secrets. The zero value is empty.
type Set struct {
	forms []form
	known map[form]bool
	// sorted is true if forms is ordered by descending length, so that a value is replaced before a part of it.
	sorted bool
	// names contains the names of objects.
	names map[string]bool
}

// form is one way in which a value can appear in a text.
type form struct {
	key, text string
	encoded   bool
}

// Empty reports whether the set has no values.
func (s *Set) Empty() bool { return len(s.forms) == 0 }

// AddSecret adds the values of a Secret.
func (s *Set) AddSecret(secret *corev1.Secret) {
	for _, key := range api.SortedKeys(secret.Data) {
		s.add(key, string(secret.Data[key]))
	}
}

func (s *Set) add(key, value string) {
	s.addForm(form{key: key, text: base64.StdEncoding.EncodeToString([]byte(value)), encoded: true})
	if value != "" {
		s.addForm(form{key: key, text: fmt.Sprintf("%d", []byte(value)), encoded: true}) // As CEL's bytes are printed.
	}
	inJSON, _ := json.Marshal(value) // Strings can always be encoded.
	for _, quoted := range []string{string(inJSON), strconv.Quote(value)} {
		s.addForm(form{key: key, text: quoted[1 : len(quoted)-1]})
	}
	s.addForm(form{key: key, text: strings.ReplaceAll(value, "'", "''")})
	s.addForm(form{key: key, text: value})
	for line := range strings.Lines(value) {
		s.addForm(form{key: key, text: strings.TrimSpace(line)})
	}
}

func (s *Set) addForm(f form) {
	if f.text == "" || s.known[f] {
		return
	}
	if s.known == nil {
		s.known = map[form]bool{}
	}
	s.known[f], s.forms, s.sorted = true, append(s.forms, f), false
}

// Redact returns the text with Mask in place of the set's values.
func (s *Set) Redact(text string) string {
	if !s.sorted {
		sorting.Stable(s.forms, func(a, b form) int { return cmp.Compare(len(b.text), len(a.text)) })
		s.sorted = true
	}
	for _, f := range s.forms {
		if strings.Contains(text, f.text) {
			text = s.replace(text, f)
		}
	}
	if !strings.Contains(text, ellipsis) {
		return text
	}
	parts := strings.Split(text, ellipsis)
	for i := range parts[:len(parts)-1] {
		parts[i] = s.replaceTruncated(parts[i])
	}
	return strings.Join(parts, ellipsis)
}

// ellipsis marks where a long text was truncated.
const ellipsis = "..."

// replaceTruncated replaces the beginning of a value at the end of a text.
func (s *Set) replaceTruncated(text string) string {
	for _, f := range s.forms {
		for n := min(len(f.text), len(text)); n >= minQuotedLength; n-- {
			if before, found := strings.CutSuffix(text, f.text[:n]); found && (n >= minDistinctLength || followsKey(before, f.key)) {
				return before + Mask
			}
		}
	}
	return text
}

func (s *Set) replace(text string, f form) string {
	var b strings.Builder
	for from := 0; ; {
		i := strings.Index(text[from:], f.text)
		if i < 0 {
			return b.String() + text[from:]
		}
		start, end := from+i, from+i+len(f.text)
		b.WriteString(text[from:start])
		if s.reveals(f, text[:start], text[end:]) {
			b.WriteString(Mask)
		} else {
			b.WriteString(f.text)
		}
		from = end
	}
}

var (
	lowerCaseWord = regexp.MustCompile(`^[a-z]{1,11}$`)
	wordAtEnd     = regexp.MustCompile(`\w$`)
	wordAtStart   = regexp.MustCompile(`^\w`)
)

// reveals reports whether a form must be replaced where it stands between two texts. See the package comment.
func (s *Set) reveals(f form, before, after string) bool {
	isName := s.names[f.text]
	if len(f.text) >= minDistinctLength && (f.encoded || !isName && !lowerCaseWord.MatchString(f.text)) {
		return true
	}
	if wordAtEnd.MatchString(before[max(len(before)-1, 0):]) || wordAtStart.MatchString(after) {
		return false
	}
	quoted := strings.TrimRight(before, `"'“`) != before && strings.TrimLeft(after, `"'\”`) != after
	quoted = quoted || strings.HasSuffix(before, ":") && strings.HasPrefix(after, "@") // The password of a URL.
	return f.encoded || followsKey(before, f.key) || quoted && len(f.text) >= minQuotedLength && !isName
}

// followsKey reports whether a text ends with a key and an assignment or comparison in YAML, JSON, CEL or a flag, or with a key and "is".
func followsKey(before, key string) bool {
	rest := strings.TrimRight(before, "“\"'\\ \n\t|>-")
	withoutOperator := strings.TrimSuffix(strings.TrimRight(rest, ":=!"), " is")
	return withoutOperator != rest && strings.HasSuffix(strings.TrimRight(withoutOperator, `"'\ ])`), key)
}
