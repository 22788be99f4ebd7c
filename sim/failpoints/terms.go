package failpoints

import (
	"errors"
	"fmt"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
)

// Effect is what a term does.
type Effect int

// The effects.
const (
	Off    Effect = iota
	Crash         // the process is killed, and restarts
	Sleep         // the work that reached the site waits for a time
	Pause         // that work waits until the site is disarmed
	Happen        // a rare event happens
)

type action struct {
	effect Effect
	delay  time.Duration
}

const (
	certain      = 1_000_000 // in parts per million
	longestSleep = 24 * time.Hour
)

// Terms are valid terms for a site. The library does not evaluate them, because it uses the host's clock and global random numbers.
type Terms struct {
	site  *Site
	terms []term
}

// term applies if all its modifiers allow it. They are asked in order, so a count is used up even if a later percentage refuses.
type term struct {
	modifiers []modifier
	action
}

// modifier is a percentage, or a count if chance is 0.
type modifier struct {
	chance uint32
	count  int64
}

var (
	modifierSyntax = regexp.MustCompile(`\d+(?:\.\d*)?%|\d+\*`)
	termSyntax     = regexp.MustCompile(`^((?:` + modifierSyntax.String() + `)*)([a-z]+)(?:\((.*)\))?$`)
)

// Parse reads terms of pingcap/failpoint, such as 2*off->1*return("crash"). It refuses terms that can never have an effect.
func (s *Site) Parse(text string) (*Terms, error) {
	t, parts := &Terms{site: s}, strings.Split(text, "->")
	for i, term := range parts {
		if err := t.add(strings.TrimSpace(term), i == len(parts)-1); err != nil {
			return nil, fmt.Errorf("term '%s': %w", term, err)
		}
	}
	if !slices.ContainsFunc(t.terms, func(one term) bool { return one.effect != Off }) {
		return nil, errors.New("all terms are off, so the failpoint would never fire")
	}
	return t, nil
}

func (t *Terms) add(text string, last bool) error {
	m := termSyntax.FindStringSubmatch(text)
	if m == nil {
		return errors.New(`want [PERCENT%][COUNT*]ACTION or COUNT*PERCENT%ACTION, as in 2*off->1*return("crash")`)
	}
	a, err := t.site.action(m[2], m[3])
	if err != nil {
		return err
	}
	added := term{action: a}
	for _, word := range modifierSyntax.FindAllString(m[1], -1) {
		mod, err := parseModifier(word)
		if err != nil {
			return err
		}
		if mod.chance != certain {
			added.modifiers = append(added.modifiers, mod)
		}
	}
	if len(added.modifiers) == 0 && !last {
		return errors.New("it has no count, so the terms after it are never reached")
	}
	t.terms = append(t.terms, added)
	return nil
}

func parseModifier(word string) (modifier, error) {
	if digits, isCount := strings.CutSuffix(word, "*"); isCount {
		count, err := strconv.ParseInt(digits, 10, 32)
		if err != nil {
			return modifier{}, errors.New("the count is too large")
		}
		return modifier{count: count}, nil
	}
	p, err := strconv.ParseFloat(strings.TrimSuffix(word, "%"), 64)
	if err != nil || p < 0.0001 || p > 100 {
		return modifier{}, errors.New("want a percentage from 0.0001 to 100")
	}
	return modifier{chance: uint32(math.Round(p * (certain / 100)))}, nil
}

func (s *Site) action(name, value string) (action, error) {
	switch {
	case name == "off" && value == "":
		return action{}, nil
	case s.Rare && name == "return" && (value == "" || value == "true"):
		return action{effect: Happen}, nil
	case s.Rare:
		return action{}, fmt.Errorf("%s is a rare event: want off or return(true)", s.Name)
	case name == "panic", name == "return" && value == `"crash"`:
		return action{effect: Crash}, nil
	case name == "pause" && value == "":
		return action{effect: Pause}, nil
	case name == "sleep":
		text, err := strconv.Unquote(value)
		if err != nil && strings.Trim(value, "0123456789") == "" {
			text = value + "ms"
		}
		delay, err := time.ParseDuration(text)
		if err != nil || delay <= 0 || delay > longestSleep {
			return action{}, errors.New(`want a time above 0 and up to 24h, as in sleep("2s"), or milliseconds, as in sleep(2000)`)
		}
		return action{Sleep, delay}, nil
	}
	return action{}, errors.New(`want one of the actions off, return("crash"), panic, sleep and pause`)
}
