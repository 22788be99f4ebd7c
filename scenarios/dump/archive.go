package dump

import (
	"archive/tar"
	"archive/zip"
	"bufio"
	"bytes"
	"compress/gzip"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"path"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/internal/folders"
)

// file is a file in a folder or an archive. Its name is relative to that, with slashes.
type file struct {
	name string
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

// readAll reads a stream that claims to have the given size.
func (b *budget) readAll(r io.Reader, size int64) ([]byte, error) {
	if size > int64(*b) {
		return nil, errExpands
	}
	buffer := bytes.NewBuffer(make([]byte, 0, max(size, 0)+bytes.MinRead))
	_, err := buffer.ReadFrom(limited{r, b})
	return buffer.Bytes(), err
}

// unpack returns the files of an archive, or else the content of a file without its compression.
func unpack(name string, data []byte) (files []file, content []byte, err error) {
	expansion := budget(max(minExpansionBytes, maxExpansion*int64(len(data))))
	kept := min(expansion, folders.MaxLargeBytes)
	switch {
	case bytes.HasPrefix(data, []byte("\x1f\x8b")):
		files, content, err = unpackGzip(data, &expansion, &kept)
	case bytes.HasPrefix(data, []byte("PK\x03\x04")):
		files, err = unpackZip(name, data, &kept)
	case isTar(data):
		files, err = unpackTar(bytes.NewReader(data), &kept)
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

func unpackGzip(data []byte, expansion, kept *budget) (files []file, content []byte, err error) {
	unzipped, err := gzip.NewReader(bytes.NewReader(data))
	if err != nil {
		return nil, nil, err
	}
	stream := bufio.NewReader(limited{unzipped, expansion})
	start, err := stream.Peek(tarBlockBytes)
	if err != nil && !errors.Is(err, io.EOF) {
		return nil, nil, err
	}
	if !isTar(start) {
		// The last four bytes are the size, unless the file is truncated.
		size := int64(binary.LittleEndian.Uint32(data[len(data)-4:]))
		if size > int64(*kept) {
			size = 0
		}
		content, err = kept.readAll(stream, size)
		return nil, content, err
	}
	if files, err = unpackTar(stream, kept); err == nil {
		_, err = io.Copy(io.Discard, stream) // The checksum is at the end.
	}
	return files, nil, err
}

// unpackTar keeps the content of those files only that a bundle may need.
func unpackTar(r io.Reader, kept *budget) (files []file, err error) {
	archive := tar.NewReader(r)
	for len(files) <= maxFiles {
		entry, err := archive.Next()
		if errors.Is(err, io.EOF) {
			break
		}
		if err != nil {
			return nil, err
		}
		if entry.Typeflag != tar.TypeReg || isHidden(entry.Name) {
			continue
		}
		var content []byte
		if mayHoldObjects(entry.Name) || path.Base(entry.Name) == rancherErrors {
			if content, err = kept.readAll(archive, entry.Size); err != nil {
				return nil, err
			}
		}
		files = append(files, file{path.Clean(entry.Name), func() ([]byte, error) { return content, nil }})
	}
	return files, nil
}

func unpackZip(name string, data []byte, kept *budget) (files []file, err error) {
	archive, err := zip.NewReader(bytes.NewReader(data), int64(len(data)))
	if err != nil {
		return nil, err
	}
	for _, entry := range archive.File {
		inner := strings.ReplaceAll(entry.Name, `\`, "/") // Windows PowerShell writes those.
		if !entry.Mode().IsRegular() || strings.HasSuffix(inner, "/") || isHidden(inner) {
			continue
		}
		files = append(files, file{path.Clean(inner), func() ([]byte, error) {
			var content []byte
			stream, err := entry.Open()
			if err == nil {
				content, err = kept.readAll(stream, int64(entry.UncompressedSize64))
				err = errors.Join(err, stream.Close())
			}
			if err != nil {
				return nil, archiveError(name+"/"+inner, err)
			}
			return content, nil
		}})
	}
	return files, nil
}
