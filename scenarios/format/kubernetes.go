package format

import (
	"fmt"
	"regexp"
	"strconv"
)

// OldestMinor is the oldest minor version of Kubernetes that can be chosen.
const OldestMinor = 32

var kubernetesVersion = regexp.MustCompile(`^v?1\.([1-9]\d{0,2})(\.\d{1,4}([-+][0-9A-Za-z.+-]+)?)?$`)

// CheckKubernetes returns an error unless text is a valid value of spec.kubernetes, such as 1.34, v1.34.3 or v1.34.3-eks-1234.
func CheckKubernetes(text string) error {
	parts := kubernetesVersion.FindStringSubmatch(text)
	if parts == nil {
		return fmt.Errorf("%q is not a version of Kubernetes: want one such as 1.34 or v1.34.3", text)
	}
	if minor, _ := strconv.Atoi(parts[1]); minor < OldestMinor {
		return fmt.Errorf("version %s is not supported: want v1.%d or later", text, OldestMinor)
	}
	return nil
}
