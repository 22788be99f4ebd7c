package registry

import (
	"crypto/tls"
	"maps"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/validation"
	"k8s.io/apimachinery/pkg/util/validation/field"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/api/stablejson"
)

func configEntries() []*Entry {
	return []*Entry{{
		Resource: api.ConfigMaps,
		name:     subdomainName,
		validate: with(validateConfigMap),
		update:   both(validateConfigMapUpdate),
	}, {
		Resource:   api.Secrets,
		deep:       true,
		name:       subdomainName,
		defaults:   fill(defaultSecret),
		warnCreate: with(secretWarnings),
		warnUpdate: asOnCreate(secretWarnings),
		validate:   with(validateSecret),
		update:     both(validateSecretUpdate),
		selectable: []string{"type"},
		value:      func(obj api.Object, _ string) string { return string(obj.(*corev1.Secret).Type) },
	}, {
		Resource:       api.ServiceAccounts,
		returnsDeleted: true,
		deep:           true,
		name:           subdomainName,
		prepareCreate:  on(func(_ *Context, sa *corev1.ServiceAccount) { keepSecretNames(sa) }),
		prepareUpdate:  pair(func(_ *Context, sa, _ *corev1.ServiceAccount) { keepSecretNames(sa) }),
		warnCreate:     with(func(sa *corev1.ServiceAccount) []string { return accountWarnings(sa, &corev1.ServiceAccount{}) }),
		warnUpdate:     both(accountWarnings),
	}}
}

// keepSecretNames removes everything but the names from the references to secrets.
func keepSecretNames(sa *corev1.ServiceAccount) {
	for i, ref := range sa.Secrets {
		sa.Secrets[i] = corev1.ObjectReference{Name: ref.Name}
	}
}

func accountWarnings(sa, old *corev1.ServiceAccount) []string {
	const key = "kubernetes.io/enforce-mountable-secrets"
	var w warnings
	if _, had := old.Annotations[key]; !had {
		w.annotation(sa.Annotations, annotationsPath, key, "deprecated in v1.32+; prefer separate namespaces to isolate access to mounted secrets")
	}
	return w
}

// secretWarnings warns of a certificate and key that cannot be used together.
func secretWarnings(s *corev1.Secret) []string {
	if s.Type != corev1.SecretTypeTLS {
		return nil
	}
	if _, err := tls.X509KeyPair(s.Data[corev1.TLSCertKey], s.Data[corev1.TLSPrivateKeyKey]); err != nil {
		return []string{err.Error()}
	}
	return nil
}

func defaultSecret(s *corev1.Secret) {
	foldStringData(s)
	if s.Type == "" {
		s.Type = corev1.SecretTypeOpaque
	}
}

// foldStringData moves the write-only stringData into data.
func foldStringData(s *corev1.Secret) {
	if len(s.StringData) == 0 {
		s.StringData = nil
		return
	}
	if s.Data == nil {
		s.Data = make(map[string][]byte, len(s.StringData))
	}
	for k, v := range s.StringData { //sim:unordered builds a map
		s.Data[k] = []byte(v)
	}
	s.StringData = nil
}

func validateConfigMap(c *corev1.ConfigMap) field.ErrorList {
	var errs field.ErrorList
	size := 0
	for _, k := range sortedKeys(c.Data) {
		errs = append(errs, configKey(k, field.NewPath("data"))...)
		size += len(c.Data[k])
		if _, twice := c.BinaryData[k]; twice {
			errs = append(errs, field.Invalid(field.NewPath("data").Key(k), k, "duplicate of key present in binaryData"))
		}
	}
	for _, k := range sortedKeys(c.BinaryData) {
		errs = append(errs, configKey(k, field.NewPath("binaryData"))...)
		size += len(c.BinaryData[k])
	}
	if size > corev1.MaxSecretSize {
		errs = append(errs, field.TooLong(field.NewPath(""), "", corev1.MaxSecretSize))
	}
	return errs
}

func configKey(key string, path *field.Path) field.ErrorList {
	if isNamePart(key) {
		return nil
	}
	var errs field.ErrorList
	for _, msg := range validation.IsConfigMapKey(key) {
		errs = append(errs, field.Invalid(path.Key(key), key, msg))
	}
	return errs
}

const immutableSet = "field is immutable when `immutable` is set"

func validateConfigMapUpdate(c, old *corev1.ConfigMap) field.ErrorList {
	if !api.Deref(old.Immutable, false) {
		return nil
	}
	var errs field.ErrorList
	if !api.Deref(c.Immutable, false) {
		errs = append(errs, field.Forbidden(field.NewPath("immutable"), immutableSet))
	}
	errs = append(errs, forbiddenIf(!maps.Equal(c.Data, old.Data), field.NewPath("data"), immutableSet)...)
	return append(errs, forbiddenIf(!maps.EqualFunc(c.BinaryData, old.BinaryData, slices.Equal), field.NewPath("binaryData"), immutableSet)...)
}

func validateSecret(s *corev1.Secret) field.ErrorList {
	var errs field.ErrorList
	size := 0
	for _, k := range sortedKeys(s.Data) {
		errs = append(errs, configKey(k, field.NewPath("data"))...)
		size += len(s.Data[k])
	}
	if size > corev1.MaxSecretSize {
		errs = append(errs, field.TooLong(field.NewPath("data"), "", corev1.MaxSecretSize))
	}
	return append(errs, validateSecretType(s)...)
}

// requiredKeys lists the keys that a secret of each type must have.
var requiredKeys = map[corev1.SecretType][]string{
	corev1.SecretTypeTLS:              {corev1.TLSCertKey, corev1.TLSPrivateKeyKey},
	corev1.SecretTypeDockerConfigJson: {corev1.DockerConfigJsonKey},
	corev1.SecretTypeDockercfg:        {corev1.DockerConfigKey},
	corev1.SecretTypeSSHAuth:          {corev1.SSHAuthPrivateKey},
}

func validateSecretType(s *corev1.Secret) field.ErrorList {
	var errs field.ErrorList
	need := func(key string) {
		errs = append(errs, field.Required(field.NewPath("data").Key(key), ""))
	}
	for _, k := range requiredKeys[s.Type] {
		if _, has := s.Data[k]; !has || s.Type == corev1.SecretTypeSSHAuth && len(s.Data[k]) == 0 {
			need(k)
		}
	}
	switch s.Type {
	case corev1.SecretTypeBasicAuth: // Only one of the keys is required.
		_, user := s.Data[corev1.BasicAuthUsernameKey]
		if _, password := s.Data[corev1.BasicAuthPasswordKey]; !user && !password {
			need(corev1.BasicAuthUsernameKey)
			need(corev1.BasicAuthPasswordKey)
		}
	case corev1.SecretTypeServiceAccountToken:
		if s.Annotations[corev1.ServiceAccountNameKey] == "" {
			errs = append(errs, field.Required(field.NewPath("metadata", "annotations").Key(corev1.ServiceAccountNameKey), ""))
		}
	case corev1.SecretTypeDockerConfigJson, corev1.SecretTypeDockercfg:
		key := requiredKeys[s.Type][0]
		if data, has := s.Data[key]; has {
			if err := stablejson.Unmarshal(data, &map[string]any{}); err != nil {
				errs = append(errs, field.Invalid(field.NewPath("data").Key(key), "<secret contents redacted>", err.Error()))
			}
		}
	}
	return errs
}

func validateSecretUpdate(s, old *corev1.Secret) field.ErrorList {
	var errs field.ErrorList
	if s.Type != old.Type {
		errs = append(errs, field.Invalid(field.NewPath("type"), s.Type, fieldImmutable))
	}
	if api.Deref(old.Immutable, false) {
		if !api.Deref(s.Immutable, false) {
			errs = append(errs, field.Forbidden(field.NewPath("immutable"), immutableSet))
		}
		if !api.Equal(&corev1.Secret{Data: s.Data}, &corev1.Secret{Data: old.Data}) {
			errs = append(errs, field.Forbidden(field.NewPath("data"), immutableSet))
		}
	}
	return errs
}
