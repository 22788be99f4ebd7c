package registry

import (
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	apivalidation "k8s.io/apimachinery/pkg/api/validation"
	"k8s.io/apimachinery/pkg/util/validation"
	"k8s.io/apimachinery/pkg/util/validation/field"
)

// Limits of a projected token's expirationSeconds: 10 minutes and 2^32 seconds (k8s.io/kubernetes
// pkg/apis/core/validation).
const (
	shortestToken = 600
	longestToken  = 1 << 32
)

// validateProjected validates a projected volume. No two of its files may have the same path.
func validateProjected(p *corev1.ProjectedVolumeSource, at *field.Path) field.ErrorList {
	errs := append(validateMode(p.DefaultMode, at.Child("defaultMode")), checkID(p.DefaultUser, at, "defaultUser")...)
	paths := make(map[string]bool)
	once := func(path string, value string) {
		if path != "" && paths[path] {
			errs = append(errs, field.Invalid(at, value, "conflicting duplicate paths"))
		}
		paths[path] = true
	}
	items := func(name string, items []corev1.KeyToPath, path *field.Path) {
		if name == "" {
			errs = append(errs, field.Required(path.Child("name"), ""))
		}
		errs = append(errs, validateItems(items, nil, path)...)
		for _, item := range items {
			once(item.Path, name)
		}
	}
	for i := range p.Sources {
		s, path := &p.Sources[i], at.Child("sources").Index(i)
		if s.Secret != nil {
			items(s.Secret.Name, s.Secret.Items, path.Child("secret"))
		}
		if s.ConfigMap != nil {
			items(s.ConfigMap.Name, s.ConfigMap.Items, path.Child("configMap"))
		}
		if s.DownwardAPI != nil {
			for j := range s.DownwardAPI.Items {
				f := &s.DownwardAPI.Items[j]
				errs = append(errs, validateDownwardFile(f, path.Child("downwardAPI"))...)
				once(f.Path, f.Path)
			}
		}
		if s.ServiceAccountToken != nil {
			errs = append(errs, validateToken(s.ServiceAccountToken, at, path.Child("serviceAccountToken"))...)
		}
		if b := s.ClusterTrustBundle; b != nil {
			errs = append(errs, validateTrustBundle(b, path.Child("clusterTrustBundle"))...)
			once(b.Path, b.Path)
		}
		if c := s.PodCertificate; c != nil {
			errs = append(errs, validatePodCertificate(c, path.Child("podCertificate"))...)
			for _, file := range [...]string{c.CredentialBundlePath, c.KeyPath, c.CertificateChainPath} {
				once(file, file)
			}
		}
		if sourcesOf(s) > 1 {
			errs = append(errs, field.Forbidden(path, "may not specify more than 1 volume type per source"))
		}
	}
	return errs
}

func sourcesOf(s *corev1.VolumeProjection) int {
	n := 0
	for _, set := range []bool{s.Secret != nil, s.ConfigMap != nil, s.DownwardAPI != nil, s.ServiceAccountToken != nil, s.ClusterTrustBundle != nil, s.PodCertificate != nil} {
		if set {
			n++
		}
	}
	return n
}

// validateToken validates a service account token. Errors in its path are reported for the volume, as in upstream.
func validateToken(t *corev1.ServiceAccountTokenProjection, volume, at *field.Path) field.ErrorList {
	errs := checkID(t.User, at, "user")
	if t.ExpirationSeconds != nil {
		switch life := *t.ExpirationSeconds; {
		case life < shortestToken:
			errs = append(errs, field.Invalid(at.Child("expirationSeconds"), life, "may not specify a duration less than 10 minutes"))
		case life > longestToken:
			errs = append(errs, field.Invalid(at.Child("expirationSeconds"), life, "may not specify a duration larger than 2^32 seconds"))
		}
	}
	if t.Path == "" {
		return append(errs, field.Required(volume.Child("path"), ""))
	}
	return append(errs, legacy("paths of tokens", validateFilePath(t.Path, volume.Child("path")))...)
}

func validateTrustBundle(b *corev1.ClusterTrustBundleProjection, at *field.Path) field.ErrorList {
	errs := append(validateFilePath(b.Path, at.Child("path")), checkID(b.User, at, "user")...)
	name, signer, selector := at.Child("name"), at.Child("signerName"), at.Child("labelSelector")
	switch {
	case b.Name != nil && b.SignerName != nil:
		return append(errs, field.Invalid(at, b, "only one of name and signerName may be used"))
	case b.SignerName != nil:
		return slices.Concat(errs, requiredIf(*b.SignerName == "", signer, "must be a valid signer name"),
			checkSignerName(*b.SignerName, signer), checkSelector(b.LabelSelector, selector))
	case b.Name == nil:
		return append(errs, field.Required(at, "either name or signerName must be specified"))
	}
	for _, problem := range validation.IsDNS1123Subdomain((*b.Name)[strings.LastIndexByte(*b.Name, ':')+1:]) { // after the signer's name
		errs = append(errs, field.Invalid(name, *b.Name, "not a valid clustertrustbundlename: "+problem))
	}
	return slices.Concat(errs, requiredIf(*b.Name == "", name, "must be a valid object name"),
		invalidIf(b.LabelSelector != nil, selector, b.LabelSelector, "labelSelector must be unset if name is specified"))
}

var keyTypes = []string{"RSA3072", "RSA4096", "ECDSAP256", "ECDSAP384", "ECDSAP521", "ED25519"}

func validatePodCertificate(c *corev1.PodCertificateProjection, at *field.Path) field.ErrorList {
	errs := slices.Concat(checkSignerName(c.SignerName, at.Child("signerName")), checkID(c.User, at, "user"),
		optionalOneOf(&c.KeyType, keyTypes, at, "keyType"))
	for _, key := range sortedKeys(c.UserAnnotations) {
		errs = append(errs, validation.IsDomainPrefixedKey(at.Child("userAnnotations"), strings.ToLower(key))...)
	}
	if apivalidation.ValidateAnnotationsSize(c.UserAnnotations) != nil {
		errs = append(errs, field.TooLong(at.Child("userAnnotations"), "", apivalidation.TotalAnnotationSizeLimitB))
	}
	if life := c.MaxExpirationSeconds; life != nil {
		const day, must = 24 * 3600, "if provided, maxExpirationSeconds must be "
		longest, path := 91*day, at.Child("maxExpirationSeconds") // pkg/apis/certificates
		if domain, _, _ := strings.Cut(c.SignerName, "/"); strings.HasSuffix("."+domain, ".kubernetes.io") {
			longest = day
		}
		errs = append(errs, invalidIf(*life < 3600, path, *life, must+">= 3600")...)
		errs = append(errs, invalidIf(int(*life) > longest, path, *life, must+"<= "+itoa(longest))...)
	}
	files := [...]string{c.CredentialBundlePath, c.KeyPath, c.CertificateChainPath}
	for i, name := range [...]string{"credentialBundlePath", "keyPath", "certificateChainPath"} {
		if files[i] != "" {
			errs = append(errs, validateFilePath(files[i], at.Child(name))...)
		}
	}
	const needed = "specify at least one of credentialBundlePath, keyPath, and certificateChainPath"
	return append(errs, requiredIf(files == [3]string{}, at, needed)...)
}

// validateFilePath validates the path of a file in a volume. Names that start with two dots are reserved for the
// kubelet.
func validateFilePath(p string, at *field.Path) field.ErrorList {
	if p == "" {
		return field.ErrorList{field.Required(at, "")}
	}
	errs := relativeInside(p, at)
	if strings.HasPrefix(p, "..") && !strings.HasPrefix(p, "../") {
		errs = append(errs, field.Invalid(at, p, "must not start with '..'"))
	}
	return errs
}
