package kubectl

import (
	"slices"
	"strings"

	"github.com/spf13/pflag"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// Syntax is a command line in its parts.
type Syntax struct {
	// Verb is one of Verbs, or empty if the line has none of them or an open quote.
	Verb string
	// Args are the words between the verb and a --, without the flags and their values.
	Args []Part
	// HasUnknownFlag says that the verb lacks one of the flags, whose value may be among Args.
	HasUnknownFlag bool
	flags          []Part
}

// Part is an argument, or a flag with its value.
type Part struct {
	// Name is the long name of a flag, without dashes. Value has no quotes.
	Name, Value string
	// Start and End are its offsets in the line. Prefix and another value can take the place of that text.
	Start, End int
	Prefix     string
}

// Flags returns the flags with one of the long names, in their order.
func (s Syntax) Flags(names ...string) []Part {
	return slices.DeleteFunc(slices.Clone(s.flags), func(p Part) bool { return !slices.Contains(names, p.Name) })
}

// HasSplitLiteral reports whether a command has --from-literal and more arguments than it takes. They may be the rest of a value that lacks
// its quotes.
func (s Syntax) HasSplitLiteral() bool {
	if len(s.Args) == 0 || len(s.Flags("from-literal")) == 0 {
		return false
	}
	return len(s.Args) > argumentsOfCreate(api.ForName(s.Args[0].Value))
}

// Scan tells the verb, the arguments and the flags of a line apart, as Parse does. It reads no file and checks no value.
func Scan(line string) Syntax {
	words, _ := splitParts(line) // Parse reports an open quote.
	if len(words) > 0 && words[0].Value == "kubectl" {
		words = words[1:]
	}
	leading := leadingFlags(valuesOf(words))
	v, rest := lookup(valuesOf(words[leading:]))
	if v == nil {
		return Syntax{}
	}
	c, known := &Command{verb: v}, pflag.NewFlagSet(v.name, pflag.ContinueOnError)
	c.addFlags(known)
	impersonationFlags(known, &c.options)
	words = slices.Concat(words[:leading], words[len(words)-len(rest):])
	s := scanner{Syntax: Syntax{Verb: v.name}, line: line, known: known, words: words}
	for len(s.words) > 0 && s.words[0].Value != "--" {
		s.scanWord(s.take())
	}
	return s.Syntax
}

// scanner has the words of a line that are still to be read.
type scanner struct {
	Syntax
	line  string
	known *pflag.FlagSet
	words []Part
}

func (s *scanner) take() Part {
	first := s.words[0]
	s.words = s.words[1:]
	return first
}

func (s *scanner) scanWord(word Part) {
	switch text := word.Value; {
	case strings.HasPrefix(text, "--"):
		name, _, _ := strings.Cut(text[2:], "=")
		s.addFlag(word, s.known.Lookup(name), 2+len(name))
	case strings.HasPrefix(text, "-") && text != "-":
		for i := 1; i < len(text); i++ { // Switches may stand before another flag, as in -Rf.
			if hasValue := s.addFlag(word, s.known.ShorthandLookup(text[i:i+1]), i+1); hasValue {
				return
			}
		}
	default:
		s.Args = append(s.Args, word)
	}
}

// addFlag adds a flag whose name ends at an offset in its word. It reports whether the rest of the word is taken, as by a value.
func (s *scanner) addFlag(word Part, flag *pflag.Flag, nameEnd int) (taken bool) {
	if flag == nil {
		s.HasUnknownFlag = true // Parse reports it.
		return true
	}
	name, rest := word.Value[:nameEnd], word.Value[nameEnd:]
	p := Part{Name: flag.Name, Start: word.Start, End: word.End}
	switch {
	case strings.HasPrefix(rest, "="):
		p.Prefix, p.Value = name+"=", rest[1:]
	case flag.NoOptDefVal != "":
		p.Prefix, p.Value = name+"=", flag.NoOptDefVal
		s.flags = append(s.flags, p)
		return false
	case rest != "" || len(s.words) == 0:
		p.Prefix, p.Value = name, rest
	default:
		value := s.take()
		p.Prefix, p.Value, p.End = s.line[word.Start:value.Start], value.Value, value.End
	}
	s.flags = append(s.flags, p)
	return true
}
