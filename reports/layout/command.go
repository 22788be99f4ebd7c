package layout

import (
	"regexp"
	"slices"
	"strings"
)

// program replaces the word fauxkube at the beginning of commands.
var program = []string{"fauxkube"}

// SetProgram makes Command name a program that extends Fauxkube, such as "./simulate" or "go", "run", ".": the plain one lacks its
// controllers and plugins. Call it before any run begins.
func SetProgram(words ...string) { program = words }

// flagsOf has the flags that Command adds, by verb.
var flagsOf = map[string][]string{}

// SetFlags makes Command end each command of Fauxkube that has a verb with some flags. Call it before any run begins.
func SetFlags(verb string, flags ...string) { flagsOf[verb] = flags }

// Command joins words so that a POSIX shell splits the result into the same words. A first word fauxkube stands for the running program.
func Command(words ...string) string {
	if len(words) > 0 && words[0] == "fauxkube" {
		if len(words) > 1 {
			words = slices.Concat(words, flagsOf[words[1]])
		}
		words = slices.Concat(program, words[1:])
	}
	quoted := make([]string, len(words))
	for i, word := range words {
		quoted[i] = word
		if !plainWord.MatchString(word) {
			quoted[i] = "'" + strings.ReplaceAll(word, "'", `'\''`) + "'"
		}
	}
	return strings.Join(quoted, " ")
}

var plainWord = regexp.MustCompile(`^[-\w./:=@%+,]+$`)
