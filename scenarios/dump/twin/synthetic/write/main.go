// Command write prints a synthetic cluster as `kubectl get -o json` would, or as the compressed file of `fauxkube import`.
package main

import (
	"bytes"
	"compress/gzip"
	"errors"
	"flag"
	"io"
	"log"
	"os"

	"github.com/fauxkube/fauxkube/scenarios/dump"
	"github.com/fauxkube/fauxkube/scenarios/dump/twin/synthetic"
)

func main() {
	var options synthetic.Options
	flag.Uint64Var(&options.Seed, "seed", 1, "the seed")
	flag.IntVar(&options.Nodes, "nodes", 50, "the number of nodes")
	flag.IntVar(&options.Pods, "pods", 1500, "the number of pods")
	flag.BoolVar(&options.Healthy, "healthy", false, "leave out what is broken")
	flag.BoolVar(&options.Sound, "sound", false, "leave out all that fails a drill")
	managedFields := flag.Bool("show-managed-fields", false, "keep the managedFields of objects")
	importFile := flag.Bool("import", false, "write the file of fauxkube import")
	flag.Parse()
	cluster, err := synthetic.Generate(options)
	switch {
	case err != nil:
	case *importFile:
		err = writeImportFile(os.Stdout, cluster)
	default:
		err = cluster.WriteList(os.Stdout, *managedFields)
	}
	if err != nil {
		log.Fatal(err)
	}
}

func writeImportFile(w io.Writer, cluster *synthetic.Cluster) error {
	var list bytes.Buffer
	if err := cluster.WriteList(&list, false); err != nil {
		return err
	}
	d, err := dump.Read(func(string) ([]byte, error) { return list.Bytes(), nil }, "synthetic.json")
	if err != nil {
		return err
	}
	d.Time, d.ServerVersion, d.Usage = cluster.Time, synthetic.ServerVersion, cluster.Usage
	compressed := gzip.NewWriter(w)
	return errors.Join(d.Write(compressed), compressed.Close())
}
