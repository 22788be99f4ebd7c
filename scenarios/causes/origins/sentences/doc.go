// Package sentences shortens the sentences of causes without cutting a word. Callers redact them first.
package sentences
