package registry

import (
	"bytes"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"fmt"
	"slices"
	"strings"

	certificatesv1 "k8s.io/api/certificates/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/validation"
	"k8s.io/apimachinery/pkg/util/validation/field"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// longestSigner has room for a domain, a slash, a namespace, a dot and a name (pkg/apis/core/validation/names.go).
const longestSigner = 2*validation.DNS1123SubdomainMaxLength + validation.DNS1123LabelMaxLength + 2

var (
	// requestOutcomes are the conditions that are always true and never removed. The first two are requestDecisions.
	requestOutcomes  = []certificatesv1.RequestConditionType{certificatesv1.CertificateApproved, certificatesv1.CertificateDenied, certificatesv1.CertificateFailed}
	requestDecisions = requestOutcomes[:2]

	keyUsages = []certificatesv1.KeyUsage{"any", "cert sign", "client auth", "code signing", "content commitment", "crl sign", "data encipherment",
		"decipher only", "digital signature", "email protection", "encipher only", "ipsec end system", "ipsec tunnel", "ipsec user", "key agreement",
		"key encipherment", "microsoft sgc", "netscape sgc", "ocsp signing", "s/mime", "server auth", "signing", "timestamping"}
)

// validateSigningRequest validates the spec, which no update can change.
func validateSigningRequest(r *certificatesv1.CertificateSigningRequest) (errs field.ErrorList) {
	request, err := ParseRequest(r.Spec.Request)
	if err == nil {
		err = request.CheckSignature()
	}
	if err != nil {
		errs = append(errs, field.Invalid(specPath.Child("request"), r.Spec.Request, err.Error()))
	}
	usages := specPath.Child("usages")
	if len(r.Spec.Usages) == 0 {
		errs = append(errs, field.Required(usages, ""))
	}
	for i, u := range r.Spec.Usages {
		if !slices.Contains(keyUsages, u) {
			errs = append(errs, field.NotSupported(usages.Index(i), u, keyUsages))
		}
	}
	errs = append(errs, distinctItems(r.Spec.Usages, usages, itself)...)
	errs = append(errs, validateSignerName(r.Spec.SignerName, specPath.Child("signerName"))...)
	if s := r.Spec.ExpirationSeconds; s != nil && *s < 600 {
		errs = append(errs, field.Invalid(specPath.Child("expirationSeconds"), *s, "may not specify a duration less than 600 seconds (10 minutes)"))
	}
	return errs
}

func validateSignerName(name string, at *field.Path) field.ErrorList {
	if name == "kubernetes.io/legacy-unknown" {
		return field.ErrorList{field.Invalid(at, name, "the legacy signerName is not allowed via this API version")}
	}
	return checkSignerName(name, at)
}

func checkSignerName(name string, at *field.Path) field.ErrorList {
	switch {
	case name == "":
		return field.ErrorList{field.Required(at, "")}
	case strings.Count(name, "/") != 1:
		return field.ErrorList{field.Invalid(at, name, "must be a fully qualified domain and path of the form 'example.com/signer-name'")}
	}
	domain, path, _ := strings.Cut(name, "/")
	errs := atMostBytes(len(domain), validation.DNS1123SubdomainMaxLength, at)
	dotted := func(text string, check func(string) []string) {
		for label := range strings.SplitSeq(text, ".") {
			problems := check(label)
			for _, p := range problems {
				errs = append(errs, field.Invalid(at, text, fmt.Sprintf("validating label %q: %s", label, p)))
			}
			if len(problems) > 0 {
				return
			}
		}
	}
	dotted(domain, validation.IsDNS1123Label)
	if !strings.Contains(domain, ".") {
		errs = append(errs, field.Invalid(at, domain, "should be a domain with at least two segments separated by dots"))
	}
	dotted(path, validation.IsDNS1123Subdomain)
	return append(errs, atMostBytes(len(name), longestSigner, at)...)
}

func requestConditions(r *certificatesv1.CertificateSigningRequest, t certificatesv1.RequestConditionType) (found []*certificatesv1.CertificateSigningRequestCondition) {
	for i := range r.Status.Conditions {
		if c := &r.Status.Conditions[i]; c.Type == t {
			found = append(found, c)
		}
	}
	return found
}

// validateRequestStatus keeps the decision about a request, and the certificate once there is one.
func validateRequestStatus(r, old *certificatesv1.CertificateSigningRequest) field.ErrorList {
	errs := validateRequestConditions(r, old)
	for _, t := range requestDecisions {
		if now, before := requestConditions(r, t), requestConditions(old, t); len(now) > len(before) {
			errs = append(errs, field.Forbidden(statusConditionsPath, fmt.Sprintf("updates may not add a condition of type %q", t)))
		} else if len(now) == len(before) && !slices.EqualFunc(now, before, api.Equal) {
			errs = append(errs, field.Forbidden(statusConditionsPath, fmt.Sprintf("updates may not modify a condition of type %q", t)))
		}
	}
	if bytes.Equal(r.Status.Certificate, old.Status.Certificate) {
		return errs
	}
	at := field.NewPath("status", "certificate")
	if err := checkCertificates(r.Status.Certificate); err != nil {
		errs = append(errs, field.Invalid(at, "<certificate data>", err.Error()))
	}
	if len(old.Status.Certificate) > 0 {
		errs = append(errs, field.Forbidden(at, "updates may not modify existing certificate content"))
	}
	return errs
}

func checkCertificates(data []byte) error {
	block, rest := pem.Decode(data)
	if block == nil && len(data) > 0 {
		return errors.New("must contain at least one CERTIFICATE PEM block")
	}
	for ; block != nil; block, rest = pem.Decode(rest) {
		switch parsed, err := x509.ParseCertificates(block.Bytes); {
		case block.Type != "CERTIFICATE":
			return fmt.Errorf("only CERTIFICATE PEM blocks are allowed, found %q", block.Type)
		case len(block.Headers) > 0:
			return errors.New("no PEM block headers are permitted")
		case err != nil:
			return err
		case len(parsed) == 0:
			return errors.New("found CERTIFICATE PEM block containing 0 certificates")
		}
	}
	return nil
}

func validateRequestConditions(r, old *certificatesv1.CertificateSigningRequest) (errs field.ErrorList) {
	seen := map[certificatesv1.RequestConditionType]bool{}
	for i, c := range r.Status.Conditions {
		at, allowed := statusConditionsPath.Index(i), conditionStatuses
		if c.Type == "" {
			errs = append(errs, field.Required(at.Child("type"), ""))
		}
		if slices.Contains(requestOutcomes, c.Type) {
			allowed = []corev1.ConditionStatus{corev1.ConditionTrue}
		}
		errs = append(errs, oneOf(c.Status, allowed, true, at.Child("status"))...)
		if seen[c.Type] {
			errs = append(errs, field.Duplicate(at.Child("type"), c.Type))
		}
		seen[c.Type] = true
		if slices.Contains(requestDecisions, c.Type) && seen[certificatesv1.CertificateApproved] && seen[certificatesv1.CertificateDenied] {
			errs = append(errs, field.Invalid(statusConditionsPath, c.Type, "Approved and Denied conditions are mutually exclusive"))
		}
	}
	for _, t := range requestOutcomes {
		if len(requestConditions(r, t)) < len(requestConditions(old, t)) {
			errs = append(errs, field.Forbidden(statusConditionsPath, fmt.Sprintf("updates may not remove a condition of type %q", t)))
		}
	}
	return errs
}
