package keyed

import (
	"slices"
	"strings"

	"github.com/tidwall/btree"
)

// Order has the places of keys, in order of the keys. Make one with NewOrder.
//
// Go compiles the methods of a generic type again in each package that can reach the type, even through private fields, and a B-tree has
// over a hundred. So no field or method of Order names the tree's type, and no function that does is inlined into another package.
type Order struct {
	// tree is a *placeTree. Methods assert that type, because a call through an interface would move the callers' closures to the heap.
	tree interface{ Len() int }
}

type placeTree = btree.Map[string, Place]

// NewOrder returns an empty order.
//
//go:noinline
func NewOrder() *Order { return &Order{tree: new(placeTree)} }

// Len returns the number of keys.
func (o *Order) Len() int { return o.tree.Len() }

// Set adds a key, or changes its place.
//
//go:noinline
func (o *Order) Set(key string, p Place) { o.tree.(*placeTree).Set(key, p) }

// Delete removes a key.
//
//go:noinline
func (o *Order) Delete(key string) { o.tree.(*placeTree).Delete(key) }

// Ascend visits the keys from one on, in order, until visit returns false. visit must not change the order.
//
//go:noinline
func (o *Order) Ascend(from string, visit func(key string, p Place) bool) {
	o.tree.(*placeTree).Ascend(from, visit)
}

type placedKey struct {
	key   string
	place Place
}

// orderOf returns the order of some keys. It sorts the slice.
//
//go:noinline
func orderOf(keys []placedKey) *Order {
	slices.SortFunc(keys, func(a, b placedKey) int { return strings.Compare(a.key, b.key) })
	tree := new(placeTree)
	for _, k := range keys {
		tree.Load(k.key, k.place)
	}
	return &Order{tree: tree}
}
