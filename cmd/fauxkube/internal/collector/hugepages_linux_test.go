package collector

import "testing"

func TestOnlyTheHeapIsChosen(t *testing.T) {
	const maps = `00400000-00500000 r-xp 00000000 fe:00 7    /bin/fauxkube
00500000-00600000 rw-p 00100000 fe:00 7    /bin/fauxkube
c0000000-c0400000 ---p 00000000 00:00 0
c0400000-c0800000 rw-p 00000000 00:00 0
c0800000-c1000000 rw-p 00000000 00:00 0
c1000000-c4000000 ---p 00000000 00:00 0
f0000000-f0001000 rw-p 00000000 00:00 0
`
	heap := addresses{0xc0400000, 0xc1000000}
	for address, want := range map[uintptr]addresses{0xc0400010: heap, 0xc0900000: heap, 0xc2000000: {}, 0x100: {}} {
		if got := writableAround(maps, address); got != want {
			t.Errorf("around %x: %x, want %x", address, got, want)
		}
	}
}
