package sim

import (
	"math"
	"testing"
	"time"
)

func TestHugeDelaysDoNotOverflow(t *testing.T) {
	s := New(Config{})
	defer s.Close()
	s.World().After(time.Second, func() {
		s.World().After(math.MaxInt64, func() { t.Error("the timer has fired") })
	})
	if err := s.Run(Time(time.Hour)); err != nil {
		t.Fatal(err)
	}
}
