package registry

import "k8s.io/apimachinery/pkg/util/validation/field"

func atMostItems(n, limit int, path *field.Path) field.ErrorList {
	if n <= limit {
		return nil
	}
	return field.ErrorList{field.TooMany(path, n, limit)}
}

func atMostBytes(n, limit int, path *field.Path) field.ErrorList {
	if n <= limit {
		return nil
	}
	return field.ErrorList{field.TooLong(path, "", limit)}
}

// checkList checks each item of a list, unless the list has more than limit.
func checkList[T any](items []T, limit int, path *field.Path, check func(item *T, at *field.Path) field.ErrorList) (errs field.ErrorList) {
	if len(items) > limit {
		return atMostItems(len(items), limit, path)
	}
	for i := range items {
		errs = append(errs, check(&items[i], path.Index(i))...)
	}
	return errs
}

// checkSet is checkList for a list whose items must have different keys.
func checkSet[T any, K comparable](items []T, limit int, path *field.Path, key func(*T) K, check func(item *T, at *field.Path) field.ErrorList) field.ErrorList {
	if len(items) > limit {
		return atMostItems(len(items), limit, path)
	}
	return append(checkList(items, limit, path, check), distinctItems(items, path, key)...)
}

// checkKeyed is checkSet for a list that upstream validates declaratively: the error about a duplicate shows the item, not its key.
func checkKeyed[T any, K comparable](items []T, limit int, path *field.Path, key func(*T) K,
	check func(item *T, at *field.Path) field.ErrorList,
) field.ErrorList {
	seen := map[K]bool{}
	return checkList(items, limit, path, func(item *T, at *field.Path) field.ErrorList {
		errs := check(item, at)
		if seen[key(item)] {
			errs = append(errs, field.Duplicate(at, item))
		}
		seen[key(item)] = true
		return errs
	})
}

// distinctItems reports each item that has the key of an earlier one.
func distinctItems[T any, K comparable](items []T, path *field.Path, key func(*T) K) (errs field.ErrorList) {
	if len(items) < 2 {
		return nil
	}
	seen := make(map[K]bool, len(items))
	for i := range items {
		k := key(&items[i])
		if seen[k] {
			errs = append(errs, field.Duplicate(path.Index(i), k))
		}
		seen[k] = true
	}
	return errs
}

// itself is the key of an item that is its own key.
func itself[T comparable](item *T) T { return *item }
