package api

// Label returns the value of the label verb in the API server's metrics.
func (v Verb) Label() string {
	switch v {
	case VerbGet:
		return "GET"
	case VerbList:
		return "LIST"
	case VerbWatch:
		return "WATCH"
	case VerbCreate:
		return "POST"
	case VerbUpdate:
		return "PUT"
	case VerbPatch:
		return "PATCH"
	}
	return "DELETE" // Also for deletecollection.
}

// Scope returns the value of the label scope in the API server's metrics: resource, namespace or cluster.
func (r *Request) Scope() string {
	switch {
	case r.Name != "" || r.Verb == VerbCreate:
		return "resource"
	case r.Namespace != "":
		return "namespace"
	}
	return "cluster"
}
