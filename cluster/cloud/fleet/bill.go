package fleet

import (
	"github.com/fauxkube/fauxkube/sim"
)

// Bill adds up what machines cost, by pool.
type Bill struct {
	now      func() sim.Monotonic
	accounts []*account
	running  map[string]rental
	peak     int
}

// account is the bill of one pool up to a time.
type account struct {
	pool           string
	machines, rate int64 // rate is in millionths of a dollar an hour
	until          sim.Monotonic
	dollars, hours float64
}

type rental struct {
	account *account
	price   int64
}

func newBill(now func() sim.Monotonic) *Bill { return &Bill{now: now, running: map[string]rental{}} }

func (b *Bill) of(pool string) *account {
	for _, a := range b.accounts {
		if a.pool == pool {
			return a
		}
	}
	a := &account{pool: pool}
	b.accounts = append(b.accounts, a)
	return a
}

func (a *account) at(now sim.Monotonic) (dollars, hours float64) {
	passed := now.Sub(a.until).Hours()
	return a.dollars + float64(passed*float64(a.rate))/1e6, a.hours + float64(passed*float64(a.machines))
}

func (a *account) change(now sim.Monotonic, machines, rate int64) {
	a.dollars, a.hours = a.at(now)
	a.until, a.machines, a.rate = now, a.machines+machines, a.rate+rate
}

func (b *Bill) open(name, pool string, price int64) {
	a := b.of(pool)
	a.change(b.now(), 1, price)
	b.running[name] = rental{a, price}
	b.peak = max(b.peak, len(b.running))
}

func (b *Bill) close(name string) {
	if r, ok := b.running[name]; ok {
		r.account.change(b.now(), -1, -r.price)
		delete(b.running, name)
	}
}

// Reset forgets the cost so far.
func (b *Bill) Reset() {
	for _, a := range b.accounts {
		a.until, a.dollars, a.hours = b.now(), 0, 0
	}
}

// Machines returns the number of machines now, and the highest number so far.
func (b *Bill) Machines() (now, peak int) { return len(b.running), b.peak }

// Total returns the cost and the machine hours of a pool, or of all pools if the name is empty. It returns false for an unknown pool.
func (b *Bill) Total(pool string) (dollars, hours float64, found bool) {
	for _, a := range b.accounts {
		if pool == "" || a.pool == pool {
			d, h := a.at(b.now())
			dollars, hours, found = dollars+d, hours+h, true
		}
	}
	return dollars, hours, found
}
