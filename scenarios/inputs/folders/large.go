package folders

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"

	"github.com/fauxkube/fauxkube/scenarios/format"
)

// MaxLargeBytes is the size limit for a dump of a cluster. kubectl get -o json prints about 20 kB for a pod.
const MaxLargeBytes = 1 << 30

const largeSuffix = "/./+"

var errTooLarge = errors.New("too large")

// Large returns the file that a path asks for with the limit MaxLargeBytes, if it does.
func Large(path string) (file string, ok bool) { return strings.CutSuffix(path, largeSuffix) }

// ReadLarge reads a file of at most MaxLargeBytes. It also works with a Read that knows nothing of Large, such as one of embedded files.
func ReadLarge(read Read, path string) ([]byte, error) {
	data, err := read(path + largeSuffix)
	if err == nil || errors.Is(err, errTooLarge) {
		return data, err
	}
	return read(path)
}

// LargeAnswer reads an open file to its end. name is the file name for error messages.
func LargeAnswer(name string, file *os.File) ([]byte, error) {
	var size int64
	if info, err := file.Stat(); err == nil && info.Mode().IsRegular() {
		size = info.Size()
	}
	if size <= MaxLargeBytes {
		buffer := bytes.NewBuffer(make([]byte, 0, size+bytes.MinRead))
		if _, err := buffer.ReadFrom(io.LimitReader(file, MaxLargeBytes+1)); err != nil || buffer.Len() <= MaxLargeBytes {
			return buffer.Bytes(), err
		}
	}
	return nil, &format.Error{File: name, What: fmt.Sprintf("larger than %d MiB, which is the most that is read", MaxLargeBytes>>20), Cause: errTooLarge}
}
