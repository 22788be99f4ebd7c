package importer

import (
	"context"
	"crypto/rand"

	"github.com/fauxkube/fauxkube/scenarios/dump"
)

// Scrub is dump.Dump.Scrub with a key that exists only in memory.
func Scrub(ctx context.Context, d *dump.Dump, anonymize bool) error {
	return d.Scrub(ctx, []byte(rand.Text()), anonymize)
}
