// Package templates gives Go templates the functions of sprig in a form that repeats with the seed, and limits what they may cost.
package templates

import (
	"encoding/base64"
	"fmt"
	"maps"
	"path"
	"slices"
	text "text/template"
	"time"

	"github.com/Masterminds/sprig/v3"

	"github.com/fauxkube/fauxkube/cluster/api/timezones"
)

// Env is where templates get the time and random numbers.
type Env struct {
	Now func() time.Time
	// Draw returns a number from 0 to n-1.
	Draw func(n int) int
}

// Unrepeatable lists sprig's functions that read the machine or the network, or take random numbers from the operating system.
var Unrepeatable = []string{
	"env", "expandenv", "getHostByName", "bcrypt", "htpasswd", "encryptAES",
	"genPrivateKey", "genCA", "genCAWithKey", "genSelfSignedCert", "genSelfSignedCertWithKey", "genSignedCert", "genSignedCertWithKey",
}

// Sprig returns the functions of sprig v3, without the Unrepeatable ones. Those that depend on the clock, the time zone,
// random numbers, the operating system or the order of a map are replaced.
func Sprig(env Env) text.FuncMap {
	m := sprig.TxtFuncMap()
	for _, name := range Unrepeatable {
		delete(m, name)
	}
	maps.Copy(m, timeFunctions(env, m["durationRound"].(func(any) string)))
	maps.Copy(m, randomFunctions(env))
	maps.Copy(m, text.FuncMap{
		"osBase": path.Base, "osClean": path.Clean, "osDir": path.Dir, "osExt": path.Ext, "osIsAbs": path.IsAbs,
		"keys": func(dicts ...map[string]any) []string {
			all := []string{}
			for _, d := range dicts {
				all = append(all, slices.Sorted(maps.Keys(d))...)
			}
			return all
		},
		"values": func(d map[string]any) []any {
			all := []any{}
			for _, key := range slices.Sorted(maps.Keys(d)) {
				all = append(all, d[key])
			}
			return all
		},
	})
	return m
}

// timeFunctions use the simulated clock. The local time zone is UTC, as in container images. round is sprig's durationRound.
func timeFunctions(env Env, round func(any) string) text.FuncMap {
	timeOf := func(v any) time.Time {
		switch v := v.(type) {
		case time.Time:
			return v
		case *time.Time:
			return *v
		case int32:
			return time.Unix(int64(v), 0)
		case int64:
			return time.Unix(v, 0)
		case int:
			return time.Unix(int64(v), 0)
		}
		return env.Now()
	}
	inZone := func(layout string, v any, zone string) string {
		location, err := timezones.Load(zone)
		if err != nil || zone == "Local" {
			location = time.UTC
		}
		return timeOf(v).In(location).Format(layout)
	}
	parse := func(layout, value string) (time.Time, error) { return time.ParseInLocation(layout, value, time.UTC) }
	return text.FuncMap{
		"now":            func() time.Time { return env.Now().UTC() },
		"ago":            func(v any) string { return env.Now().Sub(timeOf(v)).Round(time.Second).String() },
		"date":           func(layout string, v any) string { return inZone(layout, v, "UTC") },
		"dateInZone":     inZone,
		"date_in_zone":   inZone,
		"htmlDate":       func(v any) string { return inZone(time.DateOnly, v, "UTC") },
		"htmlDateInZone": func(v any, zone string) string { return inZone(time.DateOnly, v, zone) },
		"mustToDate":     parse,
		"toDate": func(layout, value string) time.Time {
			t, _ := parse(layout, value) // The zero time stands for an error.
			return t
		},
		"durationRound": func(v any) string {
			if t, ok := v.(time.Time); ok {
				v = int64(env.Now().Sub(t))
			}
			return round(v)
		},
	}
}

// maxRandomBytes limits a random text to what fits into an object.
const maxRandomBytes = 1 << 20

// randomFunctions draw from env. A panic in a template's function is an error of the template.
func randomFunctions(env Env) text.FuncMap {
	draw := env.Draw
	// bytes returns count bytes from the ranges whose first and last bytes are the pairs in ranges.
	bytes := func(count int, ranges string) []byte {
		if count > maxRandomBytes {
			panic(fmt.Errorf("%d is too many: want at most %d", count, maxRandomBytes))
		}
		var alphabet []byte
		for pair := range slices.Chunk([]byte(ranges), 2) {
			for c := int(pair[0]); c <= int(pair[1]); c++ {
				alphabet = append(alphabet, byte(c))
			}
		}
		out := make([]byte, max(count, 0))
		for i := range out {
			out[i] = alphabet[draw(len(alphabet))]
		}
		return out
	}
	from := func(ranges string) func(int) string {
		return func(count int) string { return string(bytes(count, ranges)) }
	}
	return text.FuncMap{
		"randAlphaNum": from("09AZaz"), "randAlpha": from("AZaz"), "randNumeric": from("09"), "randAscii": from(" ~"),
		"randBytes": func(count int) string { return base64.StdEncoding.EncodeToString(bytes(count, "\x00\xff")) },
		"randInt": func(least, limit int) (int, error) {
			if limit-least <= 0 {
				return 0, fmt.Errorf("%d must be less than %d", least, limit)
			}
			return least + draw(limit-least), nil
		},
		"uuidv4": func() string {
			id := bytes(16, "\x00\xff")
			id[6], id[8] = id[6]&0x0f|0x40, id[8]&0x3f|0x80 // The version and the variant (RFC 9562).
			return fmt.Sprintf("%x-%x-%x-%x-%x", id[:4], id[4:6], id[6:8], id[8:10], id[10:])
		},
		"shuffle": func(s string) string {
			runes := []rune(s)
			for i := len(runes) - 1; i > 0; i-- {
				j := draw(i + 1)
				runes[i], runes[j] = runes[j], runes[i]
			}
			return string(runes)
		},
	}
}
