package flaws

import "regexp"

// This file searches YAML or JSON that may not be decodable. Comments do not count.

// HasKey reports whether a line has a key, or a JSON pointer that ends with it.
func HasKey(line, key string) bool {
	key = regexp.QuoteMeta(key)
	return regexp.MustCompile(`^[^#]*(\b` + key + `"?:|/` + key + `["']?\s*($|,))`).MatchString(line)
}

// HasField reports whether a text gives a value to a key.
func HasField(text []byte, key, value string) bool {
	pattern := `(?m)^[^#\n]*\b` + regexp.QuoteMeta(key) + `"?: *["']?` + regexp.QuoteMeta(value) + `($|["',}\s])`
	return regexp.MustCompile(pattern).Match(text)
}

// Names reports whether the text that is left out has a whole name.
func (f Flaw) Names(name string) bool {
	return regexp.MustCompile(`(?m)^([^#\n]*[^#\w./-])?` + regexp.QuoteMeta(name) + `($|[^\w./-])`).Match(f.LeftOut)
}
