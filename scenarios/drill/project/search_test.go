package project

import "testing"

func TestOnlyPlaceholdersOutsideOfDefinitionsCount(t *testing.T) {
	const definition = "apiVersion: v1\nkind: CustomResourceDefinition\ndescription: |\n  name: <principal>/<namespace>\n"
	const pod = "apiVersion: v1\nkind: Pod\nmetadata:\n  name: <your name>\n"
	for text, want := range map[string]bool{definition: false, pod: true, definition + "---\n" + pod: true} {
		if got := needsValues([]byte(text)); got != want {
			t.Errorf("got %t for:\n%s", got, text)
		}
	}
}
