package stages

// mergeList merges a list like a strategic merge patch without $setElementOrder. Elements that exist in both lists are
// merged. Elements that exist only in own follow those of the patch, unless they preceded an element that exists in
// both.
func mergeList[T any](own, patch []T, same func(a, b *T) bool, merge func(old, patched T) T) []T {
	if len(own) == 0 {
		return patch
	}
	index := func(list []T, v *T) int {
		for i := range list {
			if same(&list[i], v) {
				return i
			}
		}
		return -1
	}
	out := make([]T, 0, len(own)+len(patch))
	next := func(from int) int { // the next element that exists only in own
		for from < len(own) && index(patch, &own[from]) >= 0 {
			from++
		}
		return from
	}
	i := next(0)
	for j := range patch {
		at := index(own, &patch[j])
		for i < len(own) && at >= 0 && i < at {
			out = append(out, own[i])
			i = next(i + 1)
		}
		if at >= 0 {
			out = append(out, merge(own[at], patch[j]))
		} else {
			out = append(out, patch[j])
		}
	}
	for i < len(own) {
		out = append(out, own[i])
		i = next(i + 1)
	}
	return out
}
