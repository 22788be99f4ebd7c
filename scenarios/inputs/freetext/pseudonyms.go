package freetext

import (
	_ "embed"
	"fmt"
	"net/netip"
	"regexp"
	"strings"
	"unicode"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// publicWords are the words of Kubernetes' own names and values, and of the labels, zones and instance types of clouds, in lower case.
//
//go:embed words.txt
var publicWords string

// pseudonyms replaces the words, UIDs and addresses in texts. Different words get different pseudonyms.
type pseudonyms struct {
	sum    func(string) []byte
	public map[string]bool
	// of has the result for each word that was seen, and taken all pseudonyms.
	of    map[string]string
	taken map[string]bool
	// hosts has the addresses of nodes, with dashes.
	hosts map[string]bool
	// parts matches what is replaced as a whole, generic the words that say nothing, and humps the parts of a word in camel case.
	parts, generic, humps *regexp.Regexp
}

func newPseudonyms(sum func(string) []byte) *pseudonyms {
	p := &pseudonyms{
		sum: sum, public: map[string]bool{}, of: map[string]string{}, taken: map[string]bool{}, hosts: map[string]bool{},
		parts: regexp.MustCompile(`[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}\b|\d{1,3}(?:\.\d{1,3}){3}\b(?:/\d{1,2}\b)?|` +
			`(?:ip-|ec2-)?\d{1,3}(?:-\d{1,3}){3}\b\.?|[0-9a-fA-F]{0,4}(?::[0-9a-fA-F]{0,4}){2,7}(?:/\d{1,3})?(?:$|[\s,;"'\])/%])|` +
			`[0-9A-Za-z[:^ascii:]]+`),
		// Short words, amounts, durations, versions of APIs, and families of instance types such as m6i and D16ads.
		generic: regexp.MustCompile(`^(?:[A-Za-z]{1,2}|\d{1,6}[A-Za-z]{0,2}|(?:\d{1,4}[hms]){2,3}|v\d(?:alpha|beta)\d|[A-Za-z]{1,2}\d{1,3}[a-z]{0,4})$`),
		humps:   regexp.MustCompile(`[A-Z]?[a-z]+|[A-Z]+|\d+|.`),
	}
	for word := range strings.FieldsSeq(publicWords) {
		p.public[word] = true
	}
	for _, r := range api.Resources() {
		p.public[r.Name], p.public[r.Singular] = true, true
	}
	return p
}

// learnHosts notes the addresses in a text about a node. In other names, four numbers with dashes may be a version and an ordinal.
func (p *pseudonyms) learnHosts(text string) {
	for _, part := range p.parts.FindAllString(text, -1) {
		p.hosts[strings.ReplaceAll(strings.TrimSuffix(part, "."), ".", "-")] = true
	}
}

func (p *pseudonyms) replace(text string) string {
	if isTime(text) {
		return text
	}
	const canary = "nginx.ingress.kubernetes.io/canary" // Elsewhere the word names a user's workload.
	if rest, ok := strings.CutPrefix(text, canary); ok {
		return canary + p.replace(rest)
	}
	return p.parts.ReplaceAllStringFunc(text, p.part)
}

func (p *pseudonyms) part(text string) string {
	result, known := p.of[text]
	if known {
		return result
	}
	switch {
	case len(text) == 36 && strings.Count(text, "-") == 4:
		b := p.sum("uid " + text)
		result = fmt.Sprintf("%x-%x-%x-%x-%x", b[:4], b[4:6], b[6:8], b[8:10], b[10:16])
	case strings.ContainsAny(text, ".:-"):
		result = p.address(text)
	case p.isPublic(text):
		result = text
	default:
		result = p.invent(text)
	}
	p.of[text] = result
	return result
}

// isPublic reports whether a word is generic, or consists of public words and short numbers, as in east1 and NoSchedule.
func (p *pseudonyms) isPublic(word string) bool {
	if p.public[strings.ToLower(word)] || p.generic.MatchString(word) {
		return true
	}
	// The last capital of an abbreviation begins the next word, as in PIDPressure.
	var spaced strings.Builder
	for i, c := range word {
		if unicode.IsUpper(c) && i+1 < len(word) && unicode.IsLower(rune(word[i+1])) {
			spaced.WriteByte(' ')
		}
		spaced.WriteRune(c)
	}
	others := 0
	for _, hump := range p.humps.FindAllString(spaced.String(), -1) {
		switch {
		case hump == " " || p.public[strings.ToLower(hump)]:
		case isDigits(hump) && len(hump) <= 3, len(hump) == 1 && hump[0] < unicode.MaxASCII:
			others++
		default:
			return false
		}
	}
	return others <= 2
}

// invent returns a new word of the same length, so that a name stays within its limit. A number stays a number, and a digest a digest.
func (p *pseudonyms) invent(word string) string {
	const digits, letters = "0123456789", "bcdfghjklmnpqrstvwxz" // Without vowels, no offensive words come up.
	first, others := letters, letters
	switch {
	case isDigits(word):
		first, others = digits[1:], digits
	case len(word) >= 8 && strings.Trim(word, digits+"abcdef") == "":
		first, others = "abcdef", digits+"abcdef"
	case 'A' <= word[0] && word[0] <= 'Z':
		first = strings.ToUpper(letters)
	}
	const triesPerLength = 50
	for try := 0; ; try++ {
		var random []byte
		length := len(word) + try/triesPerLength
		for len(random) < length {
			random = append(random, p.sum(fmt.Sprint("word ", try, len(random), " ", word))...)
		}
		for i, alphabet := 0, first; i < length; i, alphabet = i+1, others {
			random[i] = alphabet[int(random[i])%len(alphabet)]
		}
		if result := string(random[:length]); !p.taken[result] && result != word && !p.isPublic(result) {
			p.taken[result] = true
			return result
		}
	}
}

// address replaces an IP address, a range, or an address with dashes in the name of a host.
func (p *pseudonyms) address(text string) string {
	if last := len(text) - 1; strings.ContainsAny(text[last:], " \t\r\n\f,;\"'])/%") { // It ends an IPv6 address.
		return p.address(text[:last]) + text[last:]
	}
	if prefix, err := netip.ParsePrefix(text); err == nil {
		moved := netip.PrefixFrom(p.move(prefix.Addr()), prefix.Bits())
		if prefix == prefix.Masked() {
			moved = moved.Masked()
		}
		return moved.String()
	}
	if address, err := netip.ParseAddr(text); err == nil {
		return p.move(address).String()
	}
	// Dashes stand for dots after a prefix of AWS, before a domain, and in a private or known address.
	numbers := strings.TrimSuffix(strings.TrimPrefix(strings.TrimPrefix(text, "ip-"), "ec2-"), ".")
	if address, err := netip.ParseAddr(strings.ReplaceAll(numbers, "-", ".")); err == nil && (numbers != text || address.IsPrivate() || p.hosts[numbers]) {
		return strings.Replace(text, numbers, strings.ReplaceAll(p.move(address).String(), ".", "-"), 1)
	}
	// It only looks like an address, as a MAC address or a version does.
	at := strings.IndexAny(text, ".:-/")
	return p.replace(text[:at]) + text[at:at+1] + p.replace(text[at+1:])
}

// move flips each bit of an address depending on the bits before it, so that addresses stay in their ranges (Xu, Fan, Ammar and Moon,
// Prefix-Preserving IP Address Anonymization, 2002). The first byte stays. A private address stays private and keeps its last byte, which
// by convention tells the API server's Service and that of DNS.
func (p *pseudonyms) move(address netip.Addr) netip.Addr {
	if !address.IsGlobalUnicast() {
		return address
	}
	original, moved := address.AsSlice(), address.AsSlice()
	from, to := 8, address.BitLen()
	for _, private := range []string{"10.0.0.0/8", "100.64.0.0/10", "172.16.0.0/12", "192.168.0.0/16", "fc00::/7"} {
		prefix := netip.MustParsePrefix(private)
		if prefix.Addr().AsSlice()[0] == original[0] { // Also a public address with this byte must not move into the range.
			from = max(from, prefix.Bits())
		}
		if prefix.Contains(address) {
			to -= 8
		}
	}
	for bit := from; bit < to; bit++ {
		before := netip.PrefixFrom(address, bit).Masked()
		moved[bit/8] ^= p.sum("address " + before.String())[0] & (0x80 >> (bit % 8))
	}
	result, _ := netip.AddrFromSlice(moved)
	return result
}
