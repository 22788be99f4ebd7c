package batch

import (
	"errors"
	"fmt"
	"strconv"
	"strings"
)

// Shard is one of several parts of a batch, which can run on different machines. The zero value is the whole batch.
// A *Shard can be the value of a flag.
type Shard struct{ Number, Of int }

// ParseShard reads "2/3": the second of three parts.
func ParseShard(text string) (Shard, error) {
	number, of, _ := strings.Cut(text, "/")
	i, errNumber := strconv.Atoi(number)
	n, errOf := strconv.Atoi(of)
	if errNumber != nil || errOf != nil || i < 1 || i > n {
		return Shard{}, errors.New("want I/N with I from 1 to N, e.g. 2/8")
	}
	return Shard{i, n}, nil
}

// Has reports whether the n-th job, counted from 1, belongs to the shard. Each job belongs to exactly one of the shards 1/N to N/N.
func (s Shard) Has(n uint64) bool {
	return s.Of <= 1 || n%uint64(s.Of) == uint64(s.Number%s.Of)
}

// String returns the text that ParseShard reads, or "" for the zero value.
func (s Shard) String() string {
	if s.Of == 0 {
		return ""
	}
	return fmt.Sprintf("%d/%d", s.Number, s.Of)
}

// Set implements pflag.Value.
func (s *Shard) Set(text string) (err error) {
	*s, err = ParseShard(text)
	return err
}

// Type implements pflag.Value.
func (*Shard) Type() string { return "shard" }
