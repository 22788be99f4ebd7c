package kubejob

import (
	"context"
	"crypto/sha256"
	"fmt"
	"net/http"
	"slices"
	"strconv"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// Inputs and results are cut into Secrets called NAME-0, NAME-1 and so on. Each has the number of chunks and the checksum of the whole.
const (
	// chunkBytes is below the limit for a Secret, 1 MiB.
	chunkBytes = 1_000_000
	// The limits keep one Job well below etcd's default quota of 2 GiB. resultChunks is divided among the shards.
	inputChunks, resultChunks = 100, 500
	// MaxShards leaves each shard one chunk.
	MaxShards = resultChunks

	dataKey            = "chunk"
	chunksAnnotation   = "fauxkube.dev/chunks"
	checksumAnnotation = "fauxkube.dev/sha256"
)

const secretType corev1.SecretType = "fauxkube.dev/job"

func inputName(prefix string) string { return prefix + "-in" }

// progressName is a Secret in which each pod keeps the number of its runs, under its shard. A ConfigMap would need more permissions.
func progressName(prefix string) string { return prefix + "-runs" }

// resultName counts shards from 1, as --shard does.
func resultName(prefix string, shard int) string { return fmt.Sprintf("%s-out-%d", prefix, shard) }

func chunkName(name string, i int) string { return name + "-" + strconv.Itoa(i) }

func checksum(data []byte) string { return fmt.Sprintf("%x", sha256.Sum256(data)) }

func countChunks(data []byte) int { return max(1, (len(data)+chunkBytes-1)/chunkBytes) }

// cut returns the Secrets for data. meta is what they have in common.
func cut(name string, data []byte, meta metav1.ObjectMeta) (all []*corev1.Secret) {
	n := countChunks(data)
	meta.Annotations = map[string]string{chunksAnnotation: strconv.Itoa(n), checksumAnnotation: checksum(data)}
	for i := range n {
		meta.Name = chunkName(name, i)
		all = append(all, &corev1.Secret{
			TypeMeta: metav1.TypeMeta{APIVersion: "v1", Kind: "Secret"}, ObjectMeta: meta, Type: secretType,
			Data: map[string][]byte{dataKey: slices.Clip(data[i*chunkBytes : min(len(data), (i+1)*chunkBytes)])},
		})
	}
	return all
}

// fetch puts the Secrets of cut together.
func (c *Client) fetch(ctx context.Context, name string) (data []byte, err error) {
	var sum string
	for i, n := 0, 1; i < n; i++ {
		var s corev1.Secret
		if err := c.do(ctx, request{method: http.MethodGet, resource: secrets, name: chunkName(name, i)}, &s); err != nil {
			return nil, err
		}
		if i == 0 {
			n, _ = strconv.Atoi(s.Annotations[chunksAnnotation]) // The checksum shows if it is wrong.
			n, sum = min(n, resultChunks), s.Annotations[checksumAnnotation]
		}
		data = append(data, s.Data[dataKey]...)
	}
	if checksum(data) != sum {
		return nil, &damagedError{name}
	}
	return data, nil
}

type damagedError struct{ name string }

func (e *damagedError) Error() string {
	return fmt.Sprintf("the Secrets %s-* are damaged: their checksum is wrong", e.name)
}
