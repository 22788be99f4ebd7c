// Package docs embeds the manual, which `fauxkube help TOPIC` prints. Each Markdown file in this folder is a page. Its name is the
// topic, and its first line is the title. index.md lists all pages.
package docs

import "embed"

// Pages contains the pages, as files named TOPIC.md.
//
//go:embed *.md
var Pages embed.FS
