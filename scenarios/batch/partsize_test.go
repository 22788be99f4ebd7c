package batch

import (
	"bytes"
	"errors"
	"strings"
	"testing"
)

func TestOnlyAPartIsReadToItsEnd(t *testing.T) {
	long := strings.Repeat("a", 2<<20)
	var part, other bytes.Buffer
	p := &Part{Version: PartVersion, Command: []string{long}, Shard: Shard{1, 1}}
	if err := errors.Join(p.Write(&part), (&Part{Version: long}).Write(&other)); err != nil {
		t.Fatal(err)
	}
	if got, err := ReadPart("p", &part); err != nil || got.Command[0] != long {
		t.Errorf("a large part: %v", err)
	}
	file := bytes.NewReader(bytes.Repeat(other.Bytes(), 50))
	if _, err := ReadPart("p", file); !errors.Is(err, ErrNoPart) || int64(file.Len()) < file.Size()/2 {
		t.Errorf("another file: %v, with %d of %d bytes unread", err, file.Len(), file.Size())
	}
}
