package registry

import (
	"fmt"
	"reflect"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/validation"
	"k8s.io/apimachinery/pkg/util/validation/field"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// sources collects the errors of a struct of which exactly one field must be set.
type sources struct {
	at    *field.Path
	found bool
	errs  field.ErrorList
}

// source validates the first field that is set, and rejects further ones. It reports whether v is that first one.
func source[T any](u *sources, name string, v *T, check func(*T, *field.Path) field.ErrorList) bool {
	return renamedSource(u, name, name, v, check)
}

// renamedSource is source for a field that upstream spells in one way if it is a second source, and in another for its own errors.
func renamedSource[T any](u *sources, asSecond, name string, v *T, check func(*T, *field.Path) field.ErrorList) bool {
	return v != nil && u.add(asSecond, name, func(at *field.Path) field.ErrorList { return check(v, at) })
}

// add is the part of renamedSource that the compiler need not repeat for each type.
func (u *sources) add(asSecond, name string, check func(*field.Path) field.ErrorList) bool {
	if u.found {
		u.errs = append(u.errs, field.Forbidden(u.at.Child(asSecond), "may not specify more than 1 volume type"))
		return false
	}
	u.found, u.errs = true, append(u.errs, check(u.at.Child(name))...)
	return true
}

func (u *sources) result() field.ErrorList {
	return append(u.errs, requiredIf(!u.found, u.at, "must specify a volume type")...)
}

// validateVolumeSource validates the source of a pod's volume, in upstream's order. pod is nil for a template.
func validateVolumeSource(v *corev1.Volume, pod *metav1.ObjectMeta, at *field.Path) field.ErrorList {
	u := &sources{at: at}
	source(u, "emptyDir", v.EmptyDir, validateEmptyDir)
	source(u, "hostPath", v.HostPath, validateHostPath)
	source(u, "gitRepo", v.GitRepo, validateGitRepo)
	renamedSource(u, "gcePersistentDisk", "persistentDisk", v.GCEPersistentDisk, validateGCEDisk)
	source(u, "awsElasticBlockStore", v.AWSElasticBlockStore, validateAWSDisk)
	source(u, "secret", v.Secret, validateSecretVolume)
	source(u, "nfs", v.NFS, validateNFS)
	source(u, "iscsi", v.ISCSI, validateISCSI)
	if v.ISCSI != nil && v.ISCSI.InitiatorName != nil {
		u.errs = append(u.errs, checkISCSILength(v.Name, v.ISCSI.TargetPortal, at.Child("name"), v.Name)...)
	}
	source(u, "glusterfs", v.Glusterfs, validateGlusterfs)
	source(u, "flocker", v.Flocker, validateFlocker)
	source(u, "persistentVolumeClaim", v.PersistentVolumeClaim, validateClaimVolume)
	source(u, "rbd", v.RBD, validateRBD)
	source(u, "cinder", v.Cinder, validateCinder)
	renamedSource(u, "cephFS", "cephfs", v.CephFS, validateCephFS)
	source(u, "quobyte", v.Quobyte, validateQuobyte)
	renamedSource(u, "downwarAPI", "downwardAPI", v.DownwardAPI, validateDownwardAPI)
	source(u, "fc", v.FC, validateFC)
	source(u, "flexVolume", v.FlexVolume, validateFlex)
	source(u, "configMap", v.ConfigMap, validateConfigMapVolume)
	source(u, "azureFile", v.AzureFile, validateAzureFile)
	source(u, "vsphereVolume", v.VsphereVolume, validateVsphere)
	source(u, "photonPersistentDisk", v.PhotonPersistentDisk, validatePhoton)
	source(u, "portworxVolume", v.PortworxVolume, validatePortworx)
	source(u, "azureDisk", v.AzureDisk, validateAzureDisk)
	source(u, "storageos", v.StorageOS, validateStorageOS)
	source(u, "projected", v.Projected, validateProjected)
	source(u, "scaleIO", v.ScaleIO, validateScaleIO)
	source(u, "csi", v.CSI, validateCSI)
	if source(u, "ephemeral", v.Ephemeral, validateEphemeralVolume) && pod != nil && pod.Name != "" && v.Name != "" {
		claim := pod.Name + "-" + v.Name
		for _, problem := range validation.IsDNS1123Subdomain(claim) {
			u.errs = append(u.errs, field.Invalid(at.Child("name"), v.Name, fmt.Sprintf("PVC name %q: %s", claim, problem)))
		}
	}
	if source(u, "image", v.Image, validateImageVolume) {
		u.errs = append(u.errs, legacy(imageReferences, requiredFields(at.Child("image"), "reference", v.Image.Reference))...)
	}
	return u.result()
}

func validateEmptyDir(s *corev1.EmptyDirVolumeSource, at *field.Path) field.ErrorList {
	negative, mode := s.SizeLimit != nil && s.SizeLimit.Sign() < 0, api.Deref(s.Mode, 0)
	return append(forbiddenIf(negative, at.Child("sizeLimit"), "SizeLimit field must be a valid resource quantity"),
		invalidIf(mode < 0 || mode > 0o1777, at.Child("mode"), mode, "must be a number between 0 and 01777 (octal), both inclusive")...)
}

func validateSecretVolume(s *corev1.SecretVolumeSource, at *field.Path) field.ErrorList {
	return slices.Concat(requiredFields(at, "secretName", s.SecretName), validateItems(s.Items, s.DefaultMode, at),
		checkID(s.DefaultUser, at, "defaultUser"))
}

func validateConfigMapVolume(s *corev1.ConfigMapVolumeSource, at *field.Path) field.ErrorList {
	return slices.Concat(requiredFields(at, "name", s.Name), validateItems(s.Items, s.DefaultMode, at),
		checkID(s.DefaultUser, at, "defaultUser"))
}

func validateClaimVolume(s *corev1.PersistentVolumeClaimVolumeSource, at *field.Path) field.ErrorList {
	return requiredFields(at, "claimName", s.ClaimName)
}

func validateImageVolume(s *corev1.ImageVolumeSource, at *field.Path) field.ErrorList {
	return oneOf(s.PullPolicy, pullPolicies, true, at.Child("pullPolicy"))
}

// imageReferences is the rule that an image volume needs a reference. Before v1.37 it did not apply to templates.
const imageReferences = "references of images"

// validateImageMounts rejects the mounts of image volumes without a reference, as upstream does for every invalid volume.
func validateImageMounts(s *corev1.PodSpec, path *field.Path) (errs field.ErrorList) {
	for i := range s.Volumes {
		if v := &s.Volumes[i]; v.Image != nil && v.Image.Reference == "" {
			eachContainer(s, path, func(c *corev1.Container, at *field.Path) {
				for j, m := range c.VolumeMounts {
					if m.Name == v.Name {
						errs = append(errs, field.NotFound(at.Child("volumeMounts").Index(j).Child("name"), m.Name))
					}
				}
			})
		}
	}
	return legacy(imageReferences, errs)
}

func validateEphemeralVolume(s *corev1.EphemeralVolumeSource, volume *field.Path) field.ErrorList {
	t, at := s.VolumeClaimTemplate, volume.Child("volumeClaimTemplate")
	if t == nil {
		return field.ErrorList{field.Required(at, "")}
	}
	errs := validateTemplateMeta(&t.ObjectMeta, at.Child("metadata"))
	for f, value := range reflect.ValueOf(&t.ObjectMeta).Elem().Fields() {
		if f.Name != "Labels" && f.Name != "Annotations" && !value.IsZero() {
			errs = append(errs, field.Forbidden(at.Child("metadata", strings.ToLower(f.Name[:1])+f.Name[1:]), "cannot be set"))
		}
	}
	for _, e := range validateClaimSpec(&t.Spec, at.Child("spec")) {
		errs = append(errs, e.WithOrigin("")) // Upstream forgives nothing here.
	}
	return errs
}

// requiredFields returns an error for each empty value. Its arguments are pairs of a field name and a value.
func requiredFields(at *field.Path, namesAndValues ...string) field.ErrorList {
	var errs field.ErrorList
	for i := 0; i < len(namesAndValues); i += 2 {
		if namesAndValues[i+1] == "" {
			errs = append(errs, field.Required(at.Child(namesAndValues[i]), ""))
		}
	}
	return errs
}

var hostPathTypes = []corev1.HostPathType{corev1.HostPathUnset, corev1.HostPathBlockDev, corev1.HostPathCharDev, corev1.HostPathDirectory,
	corev1.HostPathDirectoryOrCreate, corev1.HostPathFile, corev1.HostPathFileOrCreate, corev1.HostPathSocket}

func validateHostPath(s *corev1.HostPathVolumeSource, at *field.Path) field.ErrorList {
	if s.Path == "" {
		return field.ErrorList{field.Required(at.Child("path"), "")}
	}
	return append(noBackstep(s.Path, at.Child("path")), optionalOneOf(s.Type, hostPathTypes, at, "type")...)
}

func validateNFS(s *corev1.NFSVolumeSource, at *field.Path) field.ErrorList {
	errs := requiredFields(at, "server", s.Server, "path", s.Path)
	if !strings.HasPrefix(s.Path, "/") {
		errs = append(errs, field.Invalid(at.Child("path"), s.Path, "must be an absolute path"))
	}
	return errs
}

func validateDownwardAPI(s *corev1.DownwardAPIVolumeSource, at *field.Path) field.ErrorList {
	errs := append(validateMode(s.DefaultMode, at.Child("defaultMode")), checkID(s.DefaultUser, at, "defaultUser")...)
	for i := range s.Items {
		errs = append(errs, validateDownwardFile(&s.Items[i], at)...)
	}
	return errs
}

// longestDriver is the maximum length of a CSI driver's name.
const longestDriver = 63

func checkDriverName(name string, at *field.Path) (errs field.ErrorList) {
	if name == "" {
		return field.ErrorList{field.Required(at, "")}
	}
	if len(name) > longestDriver {
		errs = append(errs, field.TooLong(at, "", longestDriver))
	}
	if lower := strings.ToLower(name); !isSubdomain(lower) {
		errs = append(errs, invalid(at, name, validation.IsDNS1123Subdomain(lower))...)
	}
	return errs
}

func validateCSI(s *corev1.CSIVolumeSource, at *field.Path) field.ErrorList {
	errs := checkDriverName(s.Driver, at.Child("driver"))
	if r := s.NodePublishSecretRef; r != nil && r.Name == "" {
		errs = append(errs, field.Required(at.Child("nodePublishSecretRef", "name"), ""))
	} else if r != nil {
		errs = append(errs, checkSubdomain(r.Name, at.Child("name"))...) // upstream's path
	}
	return errs
}

func validateItems(items []corev1.KeyToPath, mode *int32, at *field.Path) field.ErrorList {
	errs := validateMode(mode, at.Child("defaultMode"))
	for i, item := range items {
		path := at.Child("items").Index(i)
		if item.Key == "" {
			errs = append(errs, field.Required(path.Child("key"), ""))
		}
		errs = append(errs, validateFilePath(item.Path, path.Child("path"))...)
		errs = append(errs, validateMode(item.Mode, path.Child("mode"))...)
		errs = append(errs, checkID(item.User, path, "user")...)
	}
	return errs
}

const highestMode = 0o777

func validateMode(mode *int32, at *field.Path) field.ErrorList {
	if mode == nil || *mode >= 0 && *mode <= highestMode {
		return nil
	}
	return field.ErrorList{field.Invalid(at, *mode, "must be a number between 0 and 0777 (octal), both inclusive")}
}
