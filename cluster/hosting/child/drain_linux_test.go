package child

import (
	"bytes"
	"fmt"
	"testing"
)

func TestAllOutputArrivesWhetherOrNotThePipeIsClosed(t *testing.T) {
	for _, closes := range []bool{true, false} { // A process that the controller has started may keep it open.
		var got, want bytes.Buffer
		ended := make(chan struct{})
		pipe, copying, err := drain(&got, ended)
		if err != nil {
			t.Fatal(err)
		}
		for i := range 2000 {
			line := fmt.Appendf(nil, "%*d\n", i, i)
			if _, err := pipe.Write(line); err != nil {
				t.Fatal(err)
			}
			want.Write(line)
		}
		if closes {
			_ = pipe.Close()
		}
		close(ended)
		<-copying.done
		if _ = pipe.Close(); !bytes.Equal(got.Bytes(), want.Bytes()) {
			t.Errorf("closed %v: %d of %d bytes have arrived", closes, got.Len(), want.Len())
		}
	}
}
