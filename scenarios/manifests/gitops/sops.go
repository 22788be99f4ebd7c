package gitops

import (
	"encoding/base64"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/scenarios/inputs/freetext"
	"github.com/fauxkube/fauxkube/sim"
)

// exampleNetwork begins the addresses that stand for unknown ones. RFC 5737 reserves it for examples.
const exampleNetwork = "192.0.2."

// MayBeMadeUp reports whether a part of a text may stand for a name or an address that is encrypted or not in the manifests.
func MayBeMadeUp(text string) bool {
	return strings.Contains(text, freetext.StandIn) || strings.Contains(text, exampleNetwork)
}

// decrypt replaces the values that SOPS has encrypted.
func (f *follower) decrypt(u *Unit, o Object, configured bool) error {
	if o.text("sops", "mac") == "" {
		return nil
	}
	if !configured && needsDecryption(o) {
		return refusedError{u.Problem("spec.decryption", "%s is encrypted with SOPS, which Flux refuses without this field", o)}
	}
	f.warnings.add(codeUnknown, "values that SOPS has encrypted are replaced by \""+freetext.StandIn+"\"", o.String())
	o.redact()
	return nil
}

func needsDecryption(o Object) bool {
	return o.text("sops", "mac") != "" && !o.marked("decrypt", "disabled")
}

// decryptedBefore reports whether a unit has lacked spec.decryption for its objects in the old version of a change too. That version
// runs, so the unit in the cluster has the field.
func (f *follower) decryptedBefore(u *Unit, objects []Object) bool {
	const text = "it is assumed to be set in the cluster; without it, Flux refuses the objects that SOPS has encrypted"
	return slices.ContainsFunc(objects, needsDecryption) && f.ignores(u.Reference(), u.Problem("spec.decryption", text))
}

// withoutOpaque leaves out the objects of which even the kind is encrypted. They are taken for Secrets with unknown names.
func (u *Unit) withoutOpaque(objects []Object) []Object {
	u.Opaque = nil
	return slices.DeleteFunc(objects, func(o Object) bool {
		isOpaque := o.text("sops", "mac") != "" && strings.HasPrefix(o.GetKind(), "ENC[")
		if isOpaque {
			u.Opaque = append(u.Opaque, o.text("sops", "mac"))
			u.follower.warnings.add(codeUnknown, "left out, because SOPS has encrypted even the kind", o.Place.File)
		}
		return isOpaque
	})
}

// HasNewOpaque reports whether a unit has such an object that an older version lacks. old may be nil.
func (u *Unit) HasNewOpaque(old *Unit) bool {
	return slices.ContainsFunc(u.Opaque, func(mac string) bool { return old == nil || !slices.Contains(old.Opaque, mac) })
}

// RedactEncrypted replaces the values of an object that SOPS has encrypted, and reports whether it is one of a known kind.
func RedactEncrypted(o Object) bool {
	if o.text("sops", "mac") == "" || strings.HasPrefix(o.GetKind(), "ENC[") {
		return false
	}
	o.redact()
	return true
}

func (o Object) redact() {
	delete(o.Object, "sops")
	for _, field := range []string{"data", "stringData"} {
		values, _ := o.Object[field].(fields)
		for key, value := range values { //sim:unordered each by itself
			if text, _ := value.(string); strings.HasPrefix(text, "ENC[") {
				if field == "data" && o.GetKind() == "Secret" {
					values[key] = base64.StdEncoding.EncodeToString([]byte(placeholderFor(key)))
				} else {
					values[key] = placeholderFor(key)
				}
			}
		}
	}
	redactBelow("", o.Object)
}

// redactBelow replaces the encrypted values of other fields than data. key is the name of the field that has the value.
func redactBelow(key string, value any) any {
	switch value := value.(type) {
	case fields:
		for name, inner := range value { //sim:unordered each by itself
			value[name] = redactBelow(name, inner)
		}
	case []any:
		for i, inner := range value {
			value[i] = redactBelow(key, inner)
		}
	case string:
		if strings.HasPrefix(value, "ENC[") {
			return standIn(key, value)
		}
	}
	return value
}

// standIn returns a value of the type that SOPS has noted. Texts differ from each other, because they may be names or hosts.
func standIn(key, encrypted string) any {
	switch {
	case strings.HasSuffix(encrypted, "type:int]"), strings.HasSuffix(encrypted, "type:float]"):
		return int64(1)
	case strings.HasSuffix(encrypted, "type:bool]"):
		return false
	case !strings.HasPrefix(placeholderFor(key), freetext.StandIn):
		return placeholderFor(key)
	}
	return fmt.Sprintf("%s-%04x", freetext.StandIn, sim.HashString(encrypted)%(1<<16))
}

// placeholderFor returns a value of the form that the last such word in a key or variable suggests. Addresses and domains differ between
// keys, because objects that have the same one conflict.
func placeholderFor(key string) string {
	hash := sim.HashString(key)
	for _, word := range slices.Backward(strings.Split(strings.ToUpper(key), "_")) {
		switch word {
		case ".DOCKERCONFIGJSON", ".DOCKERCFG":
			return "{}" // The API server wants JSON.
		case "IP", "ADDR", "ADDRESS":
			return fmt.Sprint(exampleNetwork, 1+hash%254)
		case "CIDR":
			return exampleNetwork + "0/24"
		case "DOMAIN", "HOST", "HOSTNAME", "FQDN":
			return fmt.Sprintf("%s-%04x.example", freetext.StandIn, hash%(1<<16))
		case "PATH", "DIR":
			return "/" + freetext.StandIn
		case "TZ", "TIMEZONE":
			return "Etc/UTC"
		}
	}
	return freetext.StandIn
}

var (
	fieldError   = regexp.MustCompile(`: (Invalid value|Unsupported value|Required value|Forbidden|Duplicate value|Not found|Too long)\b`)
	aboutStandIn = regexp.MustCompile(`: (Invalid|Unsupported) value: "([^"(]*[^"(\w])?` + freetext.StandIn + `\b`)
)

// RefusesOnlyStandIns reports whether all errors in an answer of the API server are about values that stand for unknown ones.
func RefusesOnlyStandIns(answer string) bool {
	count := len(aboutStandIn.FindAllString(answer, -1))
	return count > 0 && count == len(fieldError.FindAllString(answer, -1))
}
