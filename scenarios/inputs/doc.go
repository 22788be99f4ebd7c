// Package inputs groups the packages that read what users bring: files and folders, kubectl commands, expressions, settings, tables of
// jobs and histories. They read it as the original tools do, and check what it contains.
package inputs
