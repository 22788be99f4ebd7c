package dns

import (
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"time"
)

// Type is the type of a record.
type Type string

// The types of records that are simulated.
const (
	A     Type = "A"
	AAAA  Type = "AAAA"
	CNAME Type = "CNAME"
	SRV   Type = "SRV"
	PTR   Type = "PTR"
)

// Question asks for the records of a name. The name has no dot at its end.
type Question struct {
	Name string
	Type Type
	// WithAAAA means that a query for IPv6 addresses comes with it. There are none, so that one only adds load.
	WithAAAA bool
}

// Queries returns the number of queries that the question stands for.
func (q Question) Queries() int64 {
	if q.WithAAAA {
		return 2
	}
	return 1
}

// ReverseZone is the zone of the PTR records of IPv4 addresses.
const ReverseZone = "in-addr.arpa"

// ReverseName returns the name of the PTR record of an IPv4 address.
func ReverseName(address string) string { return reverse(address) + "." + ReverseZone }

// AddressOf is the inverse of ReverseName.
func AddressOf(name string) (address string, ok bool) {
	labels, ok := strings.CutSuffix(name, "."+ReverseZone)
	address = reverse(labels)
	_, err := netip.ParseAddr(address)
	return address, ok && err == nil
}

func reverse(name string) string {
	labels := strings.Split(name, ".")
	slices.Reverse(labels)
	return strings.Join(labels, ".")
}

// InZone reports whether a name is a zone or lies below it. The root zone is "".
func InZone(name, zone string) bool {
	rest, ok := strings.CutSuffix(name, zone)
	return ok && (zone == "" || rest == "" || strings.HasSuffix(rest, "."))
}

// Code is the response code.
type Code uint8

// Response codes. NoError without records means that the name exists, but has no records of that type.
const (
	NoError Code = iota
	ServerFailure
	NameError
	Refused
)

var codeNames = [...]string{"NOERROR", "SERVFAIL", "NXDOMAIN", "REFUSED"}

// String returns the code as dig prints it.
func (c Code) String() string { return codeNames[c] }

// Record is an answer to a question.
type Record struct {
	Name string
	Type Type
	// Value is the address of A and AAAA, and the target of CNAME, SRV and PTR.
	Value string
	// Port is that of SRV.
	Port int32
}

// String returns the value, with the port if there is one.
func (r Record) String() string {
	if r.Type == SRV {
		return fmt.Sprintf("%s:%d", r.Value, r.Port)
	}
	return r.Value
}

// Response is what a server sends back. It must not be modified after that.
type Response struct {
	Code    Code
	Records []Record
	// TTL is how long the response may be cached, whether it has records or not.
	TTL time.Duration
}

// Addresses returns the values of all A records.
func (r *Response) Addresses() []string {
	var all []string
	for _, record := range r.Records {
		if record.Type == A {
			all = append(all, record.Value)
		}
	}
	return all
}

// Sizes of messages: a header of 12 bytes, the name and 4 bytes more for a question, and 16 bytes more for each A record.
const (
	headerBytes = 16
	recordBytes = 16
)

// SizeBytes returns the size of the question's message.
func (q Question) SizeBytes() int { return headerBytes + len(q.Name) }

// SizeBytes returns the size of the response's message.
func (r *Response) SizeBytes(q Question) int {
	return q.SizeBytes() + len(r.Records)*(recordBytes+len(q.Name))
}
