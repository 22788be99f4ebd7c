package dump

import (
	"archive/tar"
	"archive/zip"
	"bufio"
	"bytes"
	"cmp"
	"compress/gzip"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"path"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/inputs/folders"
)

// file is a file in a folder or an archive. Its name is relative to that, with slashes.
type file struct {
	name string
	// read is nil for a link or a hidden file.
	read func() ([]byte, error)
}

// A compressed file may expand to minExpansionBytes, and beyond that to maxExpansion times its size. Deflate reaches 1032 on equal
// bytes, and about 100 on the indented JSON of equal pods.
const (
	maxExpansion      = 400
	minExpansionBytes = 16 << 20
)

var errExpands = errors.New("expands too much")

// budget is the number of bytes that may still be unpacked.
type budget int64

// limited is a reader that fails with errExpands when a budget is used up.
type limited struct {
	io.Reader
	left *budget
}

func (l limited) Read(p []byte) (int, error) {
	n, err := l.Reader.Read(p)
	if *l.left -= budget(n); *l.left < 0 {
		return n, errExpands
	}
	return n, err
}

// take charges a file of the given size, and returns a reader of it. The error is errForeign if the file need not be read.
func (b *budget) take(name string, r io.Reader, size int64) (io.Reader, error) {
	if size < 0 || size > int64(*b) {
		return nil, errExpands
	}
	if size > largeBytes && !listsErrors(name) {
		buffered := bufio.NewReaderSize(r, startBytes)
		start, err := buffered.Peek(startBytes)
		if err != nil {
			return nil, err
		}
		if r = buffered; isLargeAndForeign(start, size) {
			return nil, errForeign
		}
	}
	*b -= budget(size)
	return r, nil
}

// readAll is take, and reads the file. r must end after size bytes.
func (b *budget) readAll(name string, r io.Reader, size int64) ([]byte, error) {
	r, err := b.take(name, r, size)
	if err != nil {
		return nil, err
	}
	buffer := bytes.NewBuffer(make([]byte, 0, size+bytes.MinRead))
	_, err = buffer.ReadFrom(r)
	return buffer.Bytes(), err
}

// count is readAll without keeping anything.
func (b *budget) count(name string, r io.Reader, size int64) ([]byte, error) {
	_, err := b.take(name, r, size)
	return nil, err
}

func listsErrors(name string) bool {
	return path.Base(name) == rancherErrors || strings.HasSuffix(name, "-errors.json")
}

// unpack returns the files of an archive, or else the content of a file without its compression.
func unpack(name string, data []byte) (files []file, content []byte, err error) {
	expansion := budget(max(minExpansionBytes, maxExpansion*int64(len(data))))
	kept := min(expansion, folders.MaxLargeBytes)
	switch {
	case bytes.HasPrefix(data, []byte("\x1f\x8b")):
		files, content, err = unpackGzip(data, expansion, kept)
	case bytes.HasPrefix(data, []byte("PK\x03\x04")):
		files, err = unpackZip(name, data, &kept)
	case isTar(data):
		files, err = unpackTar(bytes.NewReader(data), kept.readAll)
	case bytes.HasPrefix(data, []byte("\xfd7zXZ")), bytes.HasPrefix(data, []byte("\x28\xb5\x2f\xfd")), bytes.HasPrefix(data, []byte("BZh9")):
		return nil, nil, &format.Error{File: name, What: "only gzip, tar and zip are read: unpack the file first"}
	default:
		return nil, data, nil
	}
	if err != nil {
		return nil, nil, archiveError(name, err)
	}
	if len(files) > maxFiles {
		return nil, nil, tooManyFiles(name)
	}
	slices.SortStableFunc(files, func(a, b file) int { return strings.Compare(a.name, b.name) })
	return files, content, nil
}

func archiveError(name string, err error) error {
	what := "the compressed file is damaged: " + err.Error()
	switch {
	case errors.Is(err, errForeign):
		return notADump(name, 1)
	case errors.Is(err, errExpands):
		what = fmt.Sprintf("this expands to more than %d times its size or %d MiB, which is the most that is read", maxExpansion, folders.MaxLargeBytes>>20)
	case errors.Is(err, io.ErrUnexpectedEOF), errors.Is(err, zip.ErrFormat): // A zip file has its index at the end.
		what = "the compressed file is truncated or damaged"
	}
	return &format.Error{File: name, What: what, Cause: err}
}

const tarBlockBytes = 512

func isTar(data []byte) bool {
	const magicOffset = 257 // POSIX.1-1988
	return len(data) >= tarBlockBytes && bytes.HasPrefix(data[magicOffset:], []byte("ustar")) && bytes.IndexByte(data[:magicOffset], 0) >= 0
}

// unpackGzip decompresses twice. The first pass keeps nothing, so a file that is too large or damaged takes no memory.
func unpackGzip(data []byte, expansion, kept budget) (files []file, content []byte, err error) {
	unzipped, err := gzip.NewReader(bytes.NewReader(data))
	if err != nil {
		return nil, nil, err
	}
	stream := bufio.NewReader(limited{unzipped, &expansion})
	start, err := stream.Peek(tarBlockBytes)
	if err != nil && !errors.Is(err, io.EOF) {
		return nil, nil, err
	}
	isArchive, trial, size := isTar(start), kept, int64(0)
	if isArchive {
		_, err = unpackTar(stream, trial.count)
	} else {
		size, err = io.Copy(io.Discard, limited{stream, &trial})
	}
	if err := cmp.Or(err, unzipped.Reset(bytes.NewReader(data))); err != nil {
		return nil, nil, err
	}
	if isArchive {
		files, err = unpackTar(unzipped, kept.readAll)
	} else {
		content, err = kept.readAll("", unzipped, size)
	}
	return files, content, err
}

// unpackTar calls read for those files only that a bundle may need. It reads to the end of r, where further archives may be appended.
func unpackTar(r io.Reader, read func(name string, r io.Reader, size int64) ([]byte, error)) (files []file, err error) {
	stream := bufio.NewReader(r)
	for archive := tar.NewReader(stream); len(files) <= maxFiles; {
		entry, err := archive.Next()
		if errors.Is(err, io.EOF) {
			if err = skipPadding(stream); errors.Is(err, io.EOF) {
				break
			}
			archive = tar.NewReader(stream)
		}
		switch {
		case err != nil:
			return nil, err
		case entry == nil, entry.Typeflag == tar.TypeDir, entry.Typeflag == tar.TypeXGlobalHeader, isClutter(entry.Name):
			continue
		}
		f := file{name: path.Clean(entry.Name)}
		if entry.Typeflag == tar.TypeReg && !isHidden(f.name) {
			var content []byte
			if mayHoldObjects(f.name) || listsErrors(f.name) {
				if content, err = read(f.name, archive, entry.Size); err != nil && !errors.Is(err, errForeign) {
					return nil, err
				}
			}
			f.read = func() ([]byte, error) { return content, nil }
		}
		files = append(files, f)
	}
	return files, nil
}

// skipPadding consumes zeros. It returns io.EOF if nothing follows them.
func skipPadding(r *bufio.Reader) error {
	for {
		if c, err := r.ReadByte(); err != nil || c != 0 {
			return cmp.Or(err, r.UnreadByte())
		}
	}
}

// fillsFile reports whether there is nothing before or after a zip archive, which package zip would ignore. The offsets are those of
// sections 4.3.7 and 4.3.16 of PKWARE's APPNOTE.
func fillsFile(archive *zip.Reader, data []byte) bool {
	const headerBytes, endBytes = 30, 22
	end := bytes.LastIndex(data, []byte("PK\x05\x06")) + endBytes + len(archive.Comment)
	if len(data) < max(headerBytes, end) || len(bytes.Trim(data[end:], "\x00\r\n")) > 0 {
		return false
	}
	first := headerBytes + int64(binary.LittleEndian.Uint16(data[26:])) + int64(binary.LittleEndian.Uint16(data[28:]))
	return slices.ContainsFunc(archive.File, func(f *zip.File) bool {
		offset, err := f.DataOffset()
		return err == nil && offset == first
	})
}

func readZipped(name string, entry *zip.File, read func(name string, r io.Reader, size int64) ([]byte, error)) ([]byte, error) {
	stream, err := entry.Open()
	if err != nil {
		return nil, err
	}
	content, err := read(name, stream, int64(entry.UncompressedSize64))
	return content, errors.Join(err, stream.Close())
}

// unpackZip adds up the sizes of the files before any of them is read.
func unpackZip(name string, data []byte, kept *budget) (files []file, err error) {
	archive, err := zip.NewReader(bytes.NewReader(data), int64(len(data)))
	if err != nil {
		return nil, err
	}
	if !fillsFile(archive, data) {
		return nil, errors.New("it has more than one zip archive, or other data after it")
	}
	trial := *kept
	for _, entry := range archive.File {
		inner := strings.ReplaceAll(entry.Name, `\`, "/") // Windows PowerShell writes those.
		if entry.Mode().IsDir() || strings.HasSuffix(inner, "/") || isClutter(inner) {
			continue
		}
		if !entry.Mode().IsRegular() || isHidden(inner) {
			files = append(files, file{name: path.Clean(inner)})
			continue
		}
		if mayHoldObjects(inner) || listsErrors(inner) { // Other errors matter only if the file is read.
			if _, err := readZipped(inner, entry, trial.count); errors.Is(err, errExpands) {
				return nil, err
			}
		}
		files = append(files, file{path.Clean(inner), func() ([]byte, error) {
			content, err := readZipped(inner, entry, kept.readAll)
			if err != nil && !errors.Is(err, errForeign) {
				return nil, archiveError(name+"/"+inner, err)
			}
			return content, nil
		}})
	}
	return files, nil
}
