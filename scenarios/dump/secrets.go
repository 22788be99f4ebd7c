package dump

import (
	"fmt"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// replaceSecrets replaces the values of Secrets by numbered placeholders, which are equal where the values were. It also drops their
// annotations, since tools keep copies of the values there.
//
// It returns Secrets with the short values, which other objects may repeat.
func replaceSecrets(objects []api.Object) (short []*corev1.Secret) {
	const longest = 1024
	numbers := map[string]int{}
	for _, o := range objects {
		secret, ok := o.(*corev1.Secret)
		if !ok {
			continue
		}
		if secret.Data == nil && len(secret.StringData) > 0 {
			secret.Data = map[string][]byte{}
		}
		for _, key := range api.SortedKeys(secret.StringData) {
			secret.Data[key] = []byte(secret.StringData[key])
		}
		for _, key := range api.SortedKeys(secret.Data) {
			value := string(secret.Data[key])
			if value == "" {
				continue
			}
			if numbers[value] == 0 {
				numbers[value] = len(numbers) + 1
				if len(value) <= longest {
					short = append(short, &corev1.Secret{Data: map[string][]byte{key: []byte(value)}})
				}
			}
			// An API server accepts the credentials for a registry only as a JSON object.
			secret.Data[key] = fmt.Appendf(nil, `{"redacted":%d}`, numbers[value])
		}
		annotations := secret.Annotations
		secret.StringData, secret.Annotations = nil, nil
		for _, key := range []string{corev1.ServiceAccountNameKey, corev1.ServiceAccountUIDKey,
			"meta.helm.sh/release-name", "meta.helm.sh/release-namespace", "helm.sh/resource-policy"} {
			if value, ok := annotations[key]; ok {
				secret.Annotations = api.With(secret.Annotations, key, value)
			}
		}
	}
	return short
}

// SecretValues returns Secrets with the values of up to 1 KiB that were replaced, so that reports can redact them where a variable or a
// message repeats one. Write leaves them out. There are none if the dump is hashed.
func (d *Dump) SecretValues() []*corev1.Secret {
	if d.Hashed {
		return nil
	}
	return d.secretValues
}
