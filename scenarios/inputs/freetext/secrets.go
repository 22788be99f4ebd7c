package freetext

import (
	"cmp"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// The lengths from which a value is replaced between quotes, and everywhere.
const (
	minQuotedLength   = 4
	minDistinctLength = 8
)

// Secrets contains the values of Secrets. The zero value is empty. Redact replaces them in any text:
//
//   - A value in base64 or as a list of bytes is replaced everywhere.
//   - A value is replaced where it follows its key, as in "password: x" or "password=x".
//   - A value of four or more characters is replaced where it stands between quotes, or is the password of a URL.
//   - A value of eight or more characters is replaced everywhere, unless it is a word of fewer than twelve lower-case letters.
//     The same applies to each line of a value that has several, and to the beginning of a value that was truncated.
//
// The last two rules don't apply to a value that is also the name of an object, such as the user "postgres" of the StatefulSet
// "postgres". Replacing such names and ordinary words would make a report unreadable, and would show what the value is.
type Secrets struct {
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
	// isPassword says that the text is replaced wherever it is a whole word, unless it is a name.
	isPassword bool
}

// Empty reports whether the set has no values.
func (s *Secrets) Empty() bool { return len(s.forms) == 0 }

// AddSecret adds the values of a Secret.
func (s *Secrets) AddSecret(secret *corev1.Secret) {
	for _, key := range api.SortedKeys(secret.Data) {
		s.Add(key, string(secret.Data[key]))
	}
}

// AddName adds the name of an object, which is not confidential.
func (s *Secrets) AddName(name string) {
	if s.names == nil {
		s.names = map[string]bool{}
	}
	s.names[name] = true
}

// AddAll adds the values and names of another set.
func (s *Secrets) AddAll(other *Secrets) {
	for _, f := range other.forms {
		s.addForm(f)
	}
	for name := range other.names { //sim:unordered it fills a set
		s.AddName(name)
	}
}

// Add adds the value of a key.
func (s *Secrets) Add(key, value string) {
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

func (s *Secrets) addForm(f form) {
	if f.text == "" || s.known[f] {
		return
	}
	if s.known == nil {
		s.known = map[form]bool{}
	}
	s.known[f], s.forms, s.sorted = true, append(s.forms, f), false
}

// Redact returns the text with Mask in place of the set's values.
func (s *Secrets) Redact(text string) string {
	if !s.sorted {
		slices.SortStableFunc(s.forms, func(a, b form) int { return cmp.Compare(len(b.text), len(a.text)) })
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
func (s *Secrets) replaceTruncated(text string) string {
	for _, f := range s.forms {
		for n := min(len(f.text), len(text)); n >= minQuotedLength; n-- {
			if before, found := strings.CutSuffix(text, f.text[:n]); found && (n >= minDistinctLength || followsKey(before, f.key)) {
				return before + Mask
			}
		}
	}
	return text
}

func (s *Secrets) replace(text string, f form) string {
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

// reveals reports whether a form must be replaced where it stands between two texts. See Secrets.
func (s *Secrets) reveals(f form, before, after string) bool {
	isName := s.names[f.text]
	if len(f.text) >= minDistinctLength && (f.encoded || !isName && !lowerCaseWord.MatchString(f.text)) {
		return true
	}
	if wordAtEnd.MatchString(before[max(len(before)-1, 0):]) || wordAtStart.MatchString(after) {
		return false
	}
	quoted := strings.TrimRight(before, `"'“`) != before && strings.TrimLeft(after, `"'\”`) != after
	quoted = quoted || strings.HasSuffix(before, ":") && strings.HasPrefix(after, "@") // The password of a URL.
	return f.encoded || followsKey(before, f.key) || (quoted || f.isPassword) && len(f.text) >= minQuotedLength && !isName
}

// followsKey reports whether a text ends with a key and an assignment or comparison in YAML, JSON, CEL or a flag, or with a key and "is".
func followsKey(before, key string) bool {
	rest := strings.TrimRight(before, "“\"'\\ \n\t|>-")
	withoutOperator := strings.TrimSuffix(strings.TrimRight(rest, ":=!"), " is")
	return withoutOperator != rest && strings.HasSuffix(strings.TrimRight(withoutOperator, `"'\ ])`), key)
}
