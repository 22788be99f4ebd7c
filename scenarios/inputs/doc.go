// Package inputs groups the packages that read what users bring: files and folders, kubectl commands, expressions, settings, tables of
// jobs and histories. They read it as the original tools do, and check what it contains.
//
// # Rules for code that reads a user's files
//
//   - Read them only through format.ReadFile, folders.Disk or Read of package workloads/inputs. Otherwise the pods of --on kubernetes don't
//     get them, and an output may replace them.
//   - Bytes become text in format.Text. Before a parser that accepts invalid UTF-8, such as that of JSON, call format.CheckText. Code that
//     reads embedded text accepts CRLF line ends.
//   - Decode JSON with cluster/api/stablejson if a user or a simulated client sees the error. Its errors are equal with each version of Go.
//   - A report quotes an object only through package freetext, which hides what may be a password. A message of helm or kustomize passes
//     freetext.Secrets.RedactMessage. After an upgrade of kustomize, check the patterns in kustomize/secrets.go.
//   - If the simulation begins to read another string or annotation of a dump, add it to an allow-list of freetext. Otherwise import hashes
//     it.
package inputs
