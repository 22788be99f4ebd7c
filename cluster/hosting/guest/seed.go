//sim:allow random this file seeds the global sources that controllers use

package guest

import (
	cryptorand "crypto/rand"
	"encoding/binary"
	"hash/crc32"
	"math/rand"
	randv2 "math/rand/v2"
	"sync"
	"time"

	"github.com/fauxkube/fauxkube/cluster/hosting/strict"
	"github.com/fauxkube/fauxkube/cluster/hosting/turns"
)

// seedGlobals seeds the sources of random numbers of a built program.
func seedGlobals(seed uint64) {
	strict.Seed(seed)
	rand.Seed(int64(seed)) //nolint:staticcheck // It works with GODEBUG=randseednop=0, which package child sets.
	var key [32]byte
	binary.LittleEndian.PutUint64(key[:], seed)
	cryptorand.Reader = &lockedSource{source: randv2.NewChaCha8(key)}
}

type lockedSource struct {
	mutex  sync.Mutex
	source *randv2.ChaCha8
}

func (s *lockedSource) Read(to []byte) (int, error) {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	return s.source.Read(to)
}

// hash returns a number that depends on the seed, a time and the content of an output.
func (b *Bubble) hash(at time.Time, o *turns.Output) uint64 {
	content := uint64(crc32.ChecksumIEEE([]byte(o.Method+o.URL)))<<32 | uint64(crc32.ChecksumIEEE(o.Body))
	return randv2.NewPCG(b.seed^uint64(at.UnixNano()), content^o.ID).Uint64()
}
