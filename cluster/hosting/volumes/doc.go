// Package volumes keeps the writable volumes of built programs, and knows what a loss of power would leave of them.
//
// A program works on real files in its private folder, so mmap and locks are Linux's own. A Session writes these files from a Volume before
// the process starts, without their holes and blocks of zeros. The guest notes each change in turns.Journal, and the Session applies that
// to the Volume after each turn. Only writes to shared mappings cannot be noted: the Session finds them by comparing the file.
//
// A Volume stands for a file system with its page cache, so the death of a process loses nothing. Changes become durable by a sync, by
// their age, or when the volume is unmounted. Package disk decides what a loss of power leaves of the others.
//
// Creations, renames and removals reach the disk in their order, as with the journal of ext4 or XFS. The sync of a file or folder commits
// them up to the last one that concerns it. POSIX promises less for a new file, but programs such as bbolt rely on what Linux does.
//
// A replay runs no program, and its volumes stay empty. So the simulation may learn what they hold only from a guest's replies, which
// are recorded.
package volumes
