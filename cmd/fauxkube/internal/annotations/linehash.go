package annotations

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"unicode/utf16"

	"github.com/fauxkube/fauxkube/reports"
)

// The figures are those of src/fingerprints.ts in github/codeql-action, whose upload warns of any other hash.
const (
	hashedUnits = 100
	hashBase    = 37
	endOfFile   = 0xffff
)

// lineHashes returns the primaryLocationLineHash of each line of a text. It covers what follows the start of the line, without blanks.
func lineHashes(text string) (all []string) {
	plain := strings.NewReplacer(" ", "", "\t", "", "\r\n", "\n", "\r", "\n").Replace(text)
	units := append(utf16.Encode([]rune(plain)), endOfFile)
	padded := append(units, make([]uint16, hashedUnits)...)
	occurrences := map[uint64]int{}
	for start := range units {
		if start > 0 && units[start-1] != '\n' {
			continue
		}
		var hash uint64
		for _, unit := range padded[start : start+hashedUnits] {
			hash = hash*hashBase + uint64(unit)
		}
		occurrences[hash]++
		all = append(all, fmt.Sprintf("%x:%d", hash, occurrences[hash]))
	}
	return all
}

// lineHash returns that of a place from pathOf, or "" if the line cannot be read.
func (c checkout) lineHash(place reports.Place) string {
	path := filepath.Join(cmp.Or(c.root, c.current), place.File)
	if !filepath.IsLocal(place.File) || !isFile(path) {
		return ""
	}
	data, err := os.ReadFile(path)
	hashes := lineHashes(string(data))
	if err != nil || place.Line < 1 || place.Line > len(hashes) {
		return ""
	}
	return hashes[place.Line-1]
}
