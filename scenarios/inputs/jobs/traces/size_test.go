package traces

import (
	"fmt"
	"io"
	"strings"
	"testing"
)

func TestTablesBeyondALimitAreRefused(t *testing.T) {
	const header = "submit,duration,gpus,members\n"
	long := strings.Repeat("1", maxLineBytes+1)
	for _, c := range []struct{ text, want string }{
		{text: header + strings.Repeat("0,1,1,1\n", maxLines), want: "t: line 5000001: more than 5000000 lines"},
		{text: gzipped(swf + strings.Repeat("\n", maxLines)), want: "t: line 5000001: more than"},
		{text: header + long + "\n0,1,1,1", want: "t: line 2: a line is longer than 1 MiB"},
		{text: gzipped(swf + long), want: "t: line 6: a line is longer than 1 MiB"},
		{text: header + strings.Repeat("0,1,1,100000\n", 300), want: "t: line 202: members: the jobs up to here have more than 20000000"},
		{text: "; MaxProcs: 99999999999\n" + swf, want: "t: line 1: MaxProcs: 99999999999 is too large"},
	} {
		if _, err := readText(c.text, ""); !strings.Contains(fmt.Sprint(err), c.want) {
			t.Errorf("got %v, want %s", err, c.want)
		}
	}
}

// repeated is a stream that never ends.
type repeated byte

func (r repeated) Read(p []byte) (int, error) {
	for i := range p {
		p[i] = byte(r)
	}
	return len(p), nil
}

func TestEndlessStreamsAreRefused(t *testing.T) {
	for _, c := range []struct {
		of   repeated
		want string
	}{{of: '\n', want: "more than 5000000 lines"}, {of: '1', want: "line 3: a line is longer"}} {
		stream := io.MultiReader(strings.NewReader("submit,duration,gpus\n0,1,1\n"), c.of)
		if _, err := Read("t", stream, Options{}); !strings.Contains(fmt.Sprint(err), c.want) {
			t.Errorf("got %v, want %s", err, c.want)
		}
	}
}

func TestTextBeyondItsLimitIsRefused(t *testing.T) {
	text := &limitedText{in: strings.NewReader("0,1,1\n"), size: maxTextBytes - 1}
	if _, err := io.ReadAll(text); !strings.Contains(fmt.Sprint(err), "more than 1 GiB") {
		t.Errorf("got %v", err)
	}
}
