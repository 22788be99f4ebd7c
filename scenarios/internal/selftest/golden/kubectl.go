package golden

import (
	"encoding/json"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/scenarios/inputs/kubectl"
)

// kubectl carries out one kubectl command.
func (s *shell) kubectl(words []string, to streams) (int, error) {
	if match := evictionPath.FindStringSubmatch(strings.Join(words, " ")); match != nil {
		return s.evict(match[1], match[2], slices.Contains(words, "-v=8"), to)
	}
	if documents, at := s.documents(words, to.in); len(documents) > 1 {
		words = slices.Clone(words)
		words[at] = "-"
		worst := 0
		for _, document := range documents {
			code, err := s.kubectl(words, streams{in: document, out: to.out, errors: to.errors})
			if err != nil {
				return code, err
			}
			worst = max(worst, code)
		}
		return worst, nil
	}
	command, err := kubectl.ParseWords(words, kubectl.Files{Read: s.read, Stdin: to.in})
	if err != nil {
		return 0, err
	}
	if !command.OnlyLooks() {
		s.wait()
	}
	output, err := command.Run(s.task, s.client, new(kubectl.Progress))
	if output != "" {
		fmt.Fprintln(to.out, output)
	}
	if err != nil && s.task.Err() == nil { // What timeout ends says no more.
		fmt.Fprintln(to.errors, kubectl.ErrorText(err))
	}
	return exitStatus(err == nil), nil
}

func (s *shell) wait() {
	if s.pace != nil {
		s.pace()
	}
}

// documents are those of the manifest that a command applies, if it does, and which of its words names the manifest.
func (s *shell) documents(words []string, input []byte) (all [][]byte, at int) {
	at = slices.Index(words, "-f") + 1
	if at == 0 || at == len(words) || !slices.Contains(words, "apply") {
		return nil, 0
	}
	if words[at] != "-" {
		var err error
		if input, err = s.read(words[at]); err != nil {
			return nil, 0 // kubectl will say so.
		}
	}
	all, err := api.Documents(input)
	if err != nil {
		return nil, 0
	}
	return all, at
}

// evictionPath is in commands that post an Eviction: kubectl create --raw PATH -f -.
var evictionPath = regexp.MustCompile(`^create .*--raw /api/v1/namespaces/(\S+)/pods/(\S+)/eviction -f -`)

// evict posts an Eviction as kubectl create --raw does, which prints the Status that comes back.
func (s *shell) evict(namespace, pod string, verbose bool, to streams) (int, error) {
	command, err := kubectl.ParseWords([]string{"evict", pod, "-n", namespace}, kubectl.Files{})
	if err != nil {
		return 0, err
	}
	s.wait()
	if _, err = command.Run(s.task, s.client, new(kubectl.Progress)); err == nil {
		fmt.Fprintln(to.out, `{"kind":"Status","apiVersion":"v1","metadata":{},"status":"Success","code":201}`)
		return 0, nil
	}
	if verbose {
		fmt.Fprintf(to.errors, "\"Response Body\" body=<\n\t%s\n", statusJSON(err))
	}
	return 1, nil
}

// statusJSON is the Status that an error came as.
func statusJSON(err error) string {
	var status *apierrors.StatusError
	if !errors.As(err, &status) {
		return err.Error()
	}
	s := status.ErrStatus
	s.TypeMeta = metav1.TypeMeta{Kind: "Status", APIVersion: "v1"}
	data, err := json.Marshal(s)
	if err != nil {
		panic(fmt.Sprintf("golden: a Status cannot be encoded: %v", err))
	}
	return string(data)
}
