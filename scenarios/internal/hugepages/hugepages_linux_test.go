package hugepages

import (
	"slices"
	"testing"
)

func TestOnlyTheReadOnlyRangesOfTheProgramAreChosen(t *testing.T) {
	const maps = `00400000-032b6000 r-xp 00000000 fe:00 7    /bin/a b
032b6000-0665b000 r--p 02eb6000 fe:00 7    /bin/a b
0665b000-06700000 rw-p 0625b000 fe:00 7    /bin/a b
7f00000000-7f00001000 r--p 00000000 fe:00 8    /usr/bin/a b
7f00001000-7f00002000 r--p 00000000 00:00 0 ` + "\n"
	if got := readOnlyRanges(maps, "/bin/a b"); !slices.Equal(got, []addresses{{0x400000, 0x32b6000}, {0x32b6000, 0x665b000}}) {
		t.Errorf("the ranges are %x", got)
	}
	if got := readOnlyRanges(maps, ""); got != nil {
		t.Errorf("the ranges of an unknown program are %x", got)
	}
}
