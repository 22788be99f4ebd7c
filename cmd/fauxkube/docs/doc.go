// Package docs embeds the manual, which `fauxkube help TOPIC` prints. Each Markdown file in this folder is a page. Its name is the
// topic, and its first line is the title. index.md lists all pages.
//
// # Change the manual
//
// Write for somebody who knows Kubernetes but not Fauxkube, and use the words of terms.md.
//
//   - A guide shows how to do one job: an example, a failure, its cause, its fix, and the use in CI. Write whole, plain sentences with one
//     rule each. To shorten a guide, leave things out.
//   - Exact rules and exceptions go to a page NAME-reference.md, as tables with one rule in each row. What no user acts on goes to a
//     package's documentation. Records of experiments go beside their tests.
//   - Three words have one meaning each. A baseline is saved reports, so a comparison has a "reference". The outcome is a hash, so write
//     "verdict" or "result" elsewhere. A budget is a disruption budget, so a hunt has a "fault limit". Flags, fields and JSON keys keep
//     their names.
//   - A page begins with a quick command and its output. State each figure once, with its method, and leave defaults to the generated
//     pages.
//   - The manual describes today's program. upgrading.md has only what stays compatible, and the steps that a user must take.
//   - A line <!-- topic: NAME --> before a section lets fauxkube help NAME find it. Released topics must keep working.
//   - A new field of a scenario needs a jsonschema_description, and a new flag needs a usage. make generate writes them into fields.md and
//     flags.md. If users are likely to need the field, also explain it in the page of its topic.
//   - Tests check every link, command and flag that a page names, each complete scenario, and each console block that shows its output.
//   - A Go name that a page shows must stay in later releases. Write it with its package, so that make api checks it.
package docs

import "embed"

// Pages contains the pages, as files named TOPIC.md.
//
//go:embed *.md
var Pages embed.FS
