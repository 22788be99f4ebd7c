// Package outfile writes the files of a command, and keeps it from destroying any.
//
// A [Set] has all outputs of one command, and all files that it reads. It holds the one rule for outputs: an output is refused if the
// command reads the file, if another output has the same file, or if the file is not empty and does not begin as the output's [Kind]
// does. Only an output that extends its file may be an input too.
// Files are compared by identity, so links and other spellings of a path make no difference.
//
// The files of a repository may come from a pull request. So no output follows a link in one, or is written into .git: see [CheckPath].
//
// An output is claimed as early as possible, opened later, and takes the place of the older file only when it is whole. A file that is
// read in between is therefore still saved. After an interrupt or a bug, [Set.Expire] removes the older files that are left.
// If an output cannot be written, the older files with a verdict are removed.
package outfile
