// Package secrets keeps the values of Secrets out of reports, pages, stories and logs.
//
// A Set learns values from the text of scenarios and manifests (Scan) and from the store (AddSecret). freetext.Secrets has the rules
// by which Redact replaces them. It also masks the free text in the commands of steps, by the rules of freetext for objects.
//
// StandIns rewrites a scenario or a manifest so that it still runs, but has made-up values.
package secrets
