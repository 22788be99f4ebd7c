package freetext

import (
	"regexp"
	"slices"
	"strings"
)

var (
	userInURL = regexp.MustCompile(`(?i)(https?://)[^/]*@|(://)[^/:@]*:[^/]*@`)
	// queryInText matches an address and its query, without the punctuation that may follow in a sentence.
	queryInText = regexp.MustCompile(`(?:://|@|github\.com[/:])[^\s"'?]*\?[^\s"']*[^\s"':,.;)]`)
	// namesRevision matches the parameters with which kustomize chooses a commit.
	namesRevision = matches(`(ref|version)=[^;]*`)
)

// PublicAddress returns an address as outputs may show it: without credentials, and with no more of its query than a revision.
func PublicAddress(address string) string {
	return withoutQuery(userInURL.ReplaceAllString(address, "$1$2"))
}

func withoutQuery(address string) string {
	address, query, _ := strings.Cut(address, "?")
	kept := slices.DeleteFunc(strings.Split(query, "&"), func(parameter string) bool { return !namesRevision(parameter) })
	if len(kept) == 0 {
		return address
	}
	return address + "?" + strings.Join(kept, "&")
}
