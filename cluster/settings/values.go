package settings

import (
	"fmt"
	"math"
	"net/netip"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/pflag"
	"k8s.io/apimachinery/pkg/api/resource"
)

// MaxDuration is the longest duration that a setting may have: a year.
const MaxDuration = 365 * 24 * time.Hour

// value makes a pflag.Value of two functions.
type value struct {
	set   func(text string) error
	print func() string
	kind  string
}

func (v *value) Set(text string) error { return v.set(text) }
func (v *value) String() string {
	if v.print == nil { // pflag looks at a zero value.
		return ""
	}
	return v.print()
}
func (v *value) Type() string { return v.kind }

// Duration binds a duration of at least least.
func Duration(flags *pflag.FlagSet, field *time.Duration, name string, least time.Duration, usage string) {
	flags.Var(&value{kind: "duration", print: func() string { return field.String() }, set: func(text string) error {
		d, err := time.ParseDuration(text)
		switch {
		case err != nil:
			return fmt.Errorf("%q is not a duration: write it as 500ms, 20s or 1m30s", text)
		case d < least || d > MaxDuration:
			return fmt.Errorf("%s is out of range: want %v to %v", text, least, MaxDuration)
		}
		*field = d
		return nil
	}}, name, usage)
}

// Units binds a duration that is written as a whole number of units.
func Units(flags *pflag.FlagSet, field *time.Duration, name string, unit time.Duration, least, most int64, usage string) {
	flags.Var(&value{kind: "int", print: func() string { return strconv.FormatInt(int64(*field/unit), 10) }, set: func(text string) error {
		n, err := whole(text, least, most)
		if err == nil {
			*field = time.Duration(n) * unit
		}
		return err
	}}, name, usage)
}

// Int binds a whole number.
func Int[T ~int | ~int32 | ~int64 | ~uint64](flags *pflag.FlagSet, field *T, name string, least, most int64, usage string) {
	flags.Var(&value{kind: "int", print: func() string { return strconv.FormatInt(int64(*field), 10) }, set: func(text string) error {
		n, err := whole(text, least, most)
		if err == nil {
			*field = T(n)
		}
		return err
	}}, name, usage)
}

func whole(text string, least, most int64) (int64, error) {
	n, err := strconv.ParseInt(text, 10, 64)
	switch {
	case err != nil:
		return 0, fmt.Errorf("%q is not a whole number", text)
	case n < least || n > most:
		return 0, fmt.Errorf("%d is out of range: want %d to %d", n, least, most)
	}
	return n, nil
}

// Thousandths binds a decimal number that the field holds in thousandths: floating point decides nothing in a simulation.
func Thousandths(flags *pflag.FlagSet, field *int64, name string, least, most float64, usage string) {
	flags.Var(&value{kind: "float", print: func() string { return strconv.FormatFloat(float64(*field)/1000, 'f', -1, 64) }, set: func(text string) error {
		n, err := strconv.ParseFloat(text, 64)
		milli := math.Round(n * 1000)
		switch {
		case err != nil:
			return fmt.Errorf("%q is not a number", text)
		case !(n >= least && n <= most): // So that NaN is refused too.
			return fmt.Errorf("%s is out of range: want %v to %v", text, least, most)
		case math.Abs(float64(n*1000)-milli) > 1e-6:
			return fmt.Errorf("%s is too precise: want at most three decimals", text)
		}
		*field = int64(milli)
		return nil
	}}, name, usage)
}

// Prefix binds an IPv4 range.
func Prefix(flags *pflag.FlagSet, field *netip.Prefix, name, usage string) {
	flags.Var(&value{kind: "cidr", print: func() string { return field.String() }, set: func(text string) error {
		p, err := netip.ParsePrefix(text)
		if strings.Contains(text, ":") {
			return fmt.Errorf("%q: IPv6 and dual stack are not simulated: want one IPv4 range", text)
		}
		if err != nil || !p.Addr().Is4() {
			return fmt.Errorf("%q is not an IPv4 range: write it as 10.244.0.0/16", text)
		}
		*field = p.Masked()
		return nil
	}}, name, usage)
}

// Value binds a setting of another sort: how it is printed, and how it is set.
func Value(flags *pflag.FlagSet, name, kind, usage string, print func() string, set func(text string) error) {
	flags.Var(&value{set: set, print: print, kind: kind}, name, usage)
}

// ParseBool reads true or false.
func ParseBool(text string) (bool, error) {
	switch text {
	case "true":
		return true, nil
	case "false":
		return false, nil
	}
	return false, fmt.Errorf("%q is neither true nor false", text)
}

// Quantity binds an amount of a resource.
func Quantity(flags *pflag.FlagSet, field *resource.Quantity, name, usage string) {
	Value(flags, name, "quantity", usage, func() string { return field.String() }, func(text string) error {
		q, err := resource.ParseQuantity(text)
		if err != nil || q.Sign() < 0 || q.CmpInt64(1<<50) > 0 {
			return fmt.Errorf("%q is not an amount: write it as 500m, 200Mi or 2Gi, at most 1Pi", text)
		}
		*field = q
		return nil
	})
}
