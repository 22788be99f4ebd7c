package freetext

import "testing"

func TestAddressesLoseTheirQueries(t *testing.T) {
	for address, want := range map[string]string{
		"https://example.com/a.yaml?token=Dummy-1":           "https://example.com/a.yaml",
		"https://example.com/a.yaml?Dummy-1":                 "https://example.com/a.yaml",
		"https://example.com/a/b?sig=Dummy-1&ref=v1&x=Dummy": "https://example.com/a/b?ref=v1",
		"git@example.com:a/b?ref=v1&token=Dummy-1":           "git@example.com:a/b?ref=v1",
		"https://example.com/a/b?ref=v1":                     "https://example.com/a/b?ref=v1",
	} {
		if got := PublicAddress(address); got != want {
			t.Errorf("%s is shown as %s, want %s", address, got, want)
		}
		if got := new(Secrets).RedactMessage("get " + address + ": failed"); got != "get "+want+": failed" {
			t.Errorf("a message with %s is shown as %s", address, got)
		}
	}
}
