package cli

import (
	"bytes"
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"os"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/yaml"

	"github.com/fauxkube/fauxkube/scenarios/serve"
)

// kubeconfigUser is the user in the kubeconfigs that serve writes.
const kubeconfigUser = "fauxkube-admin"

// kubeconfig is what setClock needs of one.
type kubeconfig struct {
	Clusters []struct {
		Cluster struct {
			Server    string `json:"server"`
			Authority []byte `json:"certificate-authority-data"`
		} `json:"cluster"`
	} `json:"clusters"`
	Users []struct {
		User struct {
			Token string `json:"token"`
		} `json:"user"`
	} `json:"users"`
}

// setClock asks the server of a kubeconfig for its clock, and changes it if there are changes: see serve.ClockPath.
func setClock(ctx context.Context, path string, changes url.Values) (*serve.Clock, error) {
	data, err := os.ReadFile(path)
	if errors.Is(err, os.ErrNotExist) {
		return nil, fmt.Errorf("%s does not exist: is fauxkube serve running?", path)
	} else if err != nil {
		return nil, err
	}
	var config kubeconfig
	if err := yaml.Unmarshal(data, &config); err != nil || !bytes.Contains(data, []byte(kubeconfigUser)) || len(config.Clusters) == 0 || len(config.Users) == 0 {
		return nil, fmt.Errorf("%s is not a kubeconfig of fauxkube serve", path)
	}
	method := http.MethodGet
	if len(changes) > 0 {
		method = http.MethodPost
	}
	request, err := http.NewRequestWithContext(ctx, method, config.Clusters[0].Cluster.Server+serve.ClockPath+"?"+changes.Encode(), nil)
	if err != nil {
		return nil, err
	}
	request.Header.Set("Authorization", "Bearer "+config.Users[0].User.Token)
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM(config.Clusters[0].Cluster.Authority)
	client := &http.Client{Transport: &http.Transport{TLSClientConfig: &tls.Config{RootCAs: roots, MinVersion: tls.VersionTLS12}}}
	response, err := client.Do(request)
	if err != nil {
		return nil, err
	}
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	if err != nil {
		return nil, err
	}
	if response.StatusCode != http.StatusOK {
		var status metav1.Status
		if json.Unmarshal(body, &status) != nil || status.Message == "" {
			return nil, fmt.Errorf("the server says %s: is it fauxkube serve?", response.Status)
		}
		return nil, errors.New(status.Message)
	}
	var now serve.Clock
	return &now, json.Unmarshal(body, &now)
}

// checkUnused returns an error if the server of a kubeconfig is still running. Replacing the file would lose its token.
func checkUnused(ctx context.Context, path string) error {
	ctx, cancel := context.WithTimeout(ctx, 2*time.Second)
	defer cancel()
	if _, err := setClock(ctx, path, nil); err == nil || errors.Is(err, context.DeadlineExceeded) {
		return fmt.Errorf("%s belongs to a server that is still running: end it, or name another file with --kubeconfig", path)
	}
	return nil
}
