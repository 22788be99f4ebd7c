// Package examples has the files that the documentation uses.
package examples

import (
	"compress/gzip"
	_ "embed"
	"io"
	"strings"
)

//go:embed cluster.json.gz
var cluster string

// WriteCluster writes an example of the file that `fauxkube import` writes, uncompressed. The cluster is synthetic. It resembles one of
// Amazon EKS with 12 nodes, and some of its workloads have common weaknesses.
func WriteCluster(w io.Writer) error {
	reader, err := gzip.NewReader(strings.NewReader(cluster))
	if err != nil {
		return err
	}
	_, err = io.Copy(w, reader)
	return err
}
