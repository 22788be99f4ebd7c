package manifests

import (
	"reflect"
	"strings"
	"testing"
)

func TestCasesAreTheSameWithCRLF(t *testing.T) {
	defer func(embedded string) { Text = embedded }(Text)
	Text = strings.ReplaceAll(Text, "\r\n", "\n")
	want := Cases()
	Text = strings.ReplaceAll(Text, "\n", "\r\n")
	if !reflect.DeepEqual(Cases(), want) {
		t.Error("the cases depend on the line ends")
	}
}
