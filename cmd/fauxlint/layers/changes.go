package layers

// patternVerdict keeps regular expressions out of the package that decides what a change needs and what is assumed for it.
func patternVerdict(from, to string, test bool) string {
	if from == "scenarios/manifests/change" && to == "regexp" && !test {
		return "a change is judged by its objects and by runs, never by how a name or a text looks"
	}
	return ""
}
