package cli

import "testing"

func TestHelpIsTheSameWithCRLF(t *testing.T) {
	p := newManualPage("topic.md", "# Title\r\n\r\n<!-- generated -->\r\n\r\nText.\r\n")
	if text := p.forTerminal(); p.title != "Title" || text != "# Title\n\nText.\n" {
		t.Errorf("the title is %q, and the text %q", p.title, text)
	}
}
