package registry

import (
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	apivalidation "k8s.io/apimachinery/pkg/api/validation"
	"k8s.io/apimachinery/pkg/util/validation"
	"k8s.io/apimachinery/pkg/util/validation/field"
)

var (
	pullPolicies    = []corev1.PullPolicy{corev1.PullAlways, corev1.PullIfNotPresent, corev1.PullNever}
	protocols       = []corev1.Protocol{corev1.ProtocolSCTP, corev1.ProtocolTCP, corev1.ProtocolUDP}
	messagePolicies = []corev1.TerminationMessagePolicy{corev1.TerminationMessageReadFile, corev1.TerminationMessageFallbackToLogsOnError}
	urlSchemes      = []corev1.URIScheme{corev1.URISchemeHTTP, corev1.URISchemeHTTPS}
	httpProtocols   = []corev1.HTTPProtocol{corev1.HTTPProtocolHTTP1, corev1.HTTPProtocolHTTP2}
	grpcModes       = []corev1.GRPCProbeMode{corev1.GRPCProbeModePlaintext, corev1.GRPCProbeModeTLS}
)

func validateContainer(s *corev1.PodSpec, c *corev1.Container, volumes map[string]bool, at *field.Path) field.ErrorList {
	var errs field.ErrorList
	if c.Name == "" {
		errs = append(errs, field.Required(at.Child("name"), ""))
	} else {
		errs = append(errs, checkDNSLabel(c.Name, at.Child("name"))...)
	}
	if c.Image == "" {
		errs = append(errs, field.Required(at.Child("image"), ""))
	}
	errs = append(errs, validatePorts(c.Ports, at.Child("ports"))...)
	errs = append(errs, validateEnv(c.Env, at.Child("env"))...)
	errs = append(errs, validateEnvFiles(s, c.Env, at)...)
	errs = append(errs, validateEnvFrom(c.EnvFrom, at.Child("envFrom"))...)
	errs = append(errs, validateMounts(c, volumes, at.Child("volumeMounts"))...)
	errs = append(errs, validateDevices(s, c, volumes, at.Child("volumeDevices"))...)
	errs = append(errs, oneOf(c.ImagePullPolicy, pullPolicies, true, at.Child("imagePullPolicy"))...)
	errs = append(errs, oneOf(c.TerminationMessagePolicy, messagePolicies, true, at.Child("terminationMessagePolicy"))...)
	errs = append(errs, validateResources(&c.Resources, at.Child("resources"))...)
	errs = append(errs, validateClaimNames(s, c.Resources.Claims, at.Child("resources", "claims"))...)
	errs = append(errs, validateResizePolicy(c, s.RestartPolicy, at.Child("resizePolicy"))...)
	return append(errs, validateSecurity(s, c.SecurityContext, at.Child("securityContext"))...)
}

func validatePorts(ports []corev1.ContainerPort, path *field.Path) field.ErrorList {
	var errs field.ErrorList
	names := make(map[string]bool)
	for i, p := range ports {
		at := path.Index(i)
		if p.Name != "" {
			if msgs := validation.IsValidPortName(p.Name); len(msgs) > 0 {
				errs = append(errs, invalid(at.Child("name"), p.Name, msgs)...)
			} else if names[p.Name] {
				errs = append(errs, field.Duplicate(at.Child("name"), p.Name))
			}
			names[p.Name] = true
		}
		if p.ContainerPort == 0 {
			errs = append(errs, field.Required(at.Child("containerPort"), ""))
		} else {
			errs = append(errs, checkPort(p.ContainerPort, at.Child("containerPort"))...)
		}
		if p.HostPort != 0 {
			errs = append(errs, checkPort(p.HostPort, at.Child("hostPort"))...)
		}
		errs = append(errs, oneOf(p.Protocol, protocols, true, at.Child("protocol"))...)
	}
	return errs
}

func validateEnv(env []corev1.EnvVar, path *field.Path) field.ErrorList {
	var errs field.ErrorList
	for i := range env {
		e, at := &env[i], path.Index(i)
		if e.Name == "" {
			errs = append(errs, field.Required(at.Child("name"), ""))
		} else {
			errs = append(errs, invalid(at.Child("name"), e.Name, validation.IsRelaxedEnvVarName(e.Name))...)
		}
		if e.ValueFrom != nil {
			errs = append(errs, validateEnvSource(e, at.Child("valueFrom"))...)
		}
	}
	return errs
}

func validateEnvSource(e *corev1.EnvVar, at *field.Path) field.ErrorList {
	var errs field.ErrorList
	v, sources := e.ValueFrom, 0
	name := func(name string, at *field.Path) {
		errs = append(errs, checkSubdomain(name, at.Child("name"))...)
	}
	if r := v.FieldRef; r != nil {
		sources++
		errs = append(errs, validateFieldRef(r, envFields, at.Child("fieldRef"))...)
	}
	if v.ResourceFieldRef != nil {
		sources++
		errs = append(errs, validateResourceRef(v.ResourceFieldRef, at.Child("resourceFieldRef"))...)
	}
	if r := v.ConfigMapKeyRef; r != nil {
		sources++
		name(r.Name, at.Child("configMapKeyRef"))
		errs = append(errs, validateKey(r.Key, at.Child("configMapKeyRef", "key"))...)
	}
	if r := v.SecretKeyRef; r != nil {
		sources++
		name(r.Name, at.Child("secretKeyRef"))
		errs = append(errs, validateKey(r.Key, at.Child("secretKeyRef", "key"))...)
	}
	if v.FileKeyRef != nil {
		sources++
		errs = append(errs, validateFileKey(v.FileKeyRef, at.Child("fileKeyRef"))...)
	}
	switch {
	case sources == 0:
		errs = append(errs, field.Invalid(at, "", "must specify one of: `fieldRef`, `resourceFieldRef`, `configMapKeyRef`, `secretKeyRef` or `fileKeyRef`"))
	case e.Value != "":
		errs = append(errs, field.Invalid(at, "", "may not be specified when `value` is not empty"))
	case sources > 1:
		errs = append(errs, field.Invalid(at, "", "may not have more than one field specified at a time"))
	}
	return errs
}

func validateFileKey(r *corev1.FileKeySelector, at *field.Path) field.ErrorList {
	errs := requiredFields(at, "key", r.Key, "path", r.Path)
	if r.Key != "" {
		errs = append(errs, invalid(at.Child("key"), r.Key, validation.IsRelaxedEnvVarName(r.Key))...)
	}
	errs = append(errs, requiredDNSLabel(r.VolumeName, at.Child("volumeName"))...)
	return append(errs, noBackstep(r.Path, at.Child("path"))...)
}

// validateEnvFiles checks that variables are read only from volumes of type emptyDir.
func validateEnvFiles(s *corev1.PodSpec, env []corev1.EnvVar, container *field.Path) (errs field.ErrorList) {
	for i := range env {
		if env[i].ValueFrom == nil || env[i].ValueFrom.FileKeyRef == nil {
			continue
		}
		name, at := env[i].ValueFrom.FileKeyRef.VolumeName, container.Child("env").Index(i).Child("valueFrom", "fileKeyRef", "volumeName")
		var volume *corev1.Volume
		for j := range s.Volumes {
			if s.Volumes[j].Name == name {
				volume = &s.Volumes[j]
			}
		}
		if volume == nil {
			errs = append(errs, field.NotFound(at, name))
		} else if volume.EmptyDir == nil {
			errs = append(errs, field.Invalid(at, name, "referenced volume must be of type emptyDir"))
		}
	}
	return errs
}

func validateKey(key string, at *field.Path) field.ErrorList {
	if key == "" {
		return field.ErrorList{field.Required(at, "")}
	}
	return invalid(at, key, validation.IsConfigMapKey(key))
}

func validateEnvFrom(sources []corev1.EnvFromSource, path *field.Path) field.ErrorList {
	var errs field.ErrorList
	for i, s := range sources {
		at := path.Index(i)
		if s.Prefix != "" {
			errs = append(errs, invalid(at.Child("prefix"), s.Prefix, validation.IsRelaxedEnvVarName(s.Prefix))...)
		}
		if s.ConfigMapRef != nil {
			errs = append(errs, requiredPrefix(s.ConfigMapRef.Name, at.Child("configMapRef", "name"))...)
		}
		if s.SecretRef != nil {
			errs = append(errs, requiredPrefix(s.SecretRef.Name, at.Child("secretRef", "name"))...)
		}
		switch {
		case s.ConfigMapRef == nil && s.SecretRef == nil:
			errs = append(errs, field.Invalid(path, "", "must specify one of: `configMapRef` or `secretRef`"))
		case s.ConfigMapRef != nil && s.SecretRef != nil:
			errs = append(errs, field.Invalid(path, "", "may not have more than one field specified at a time"))
		}
	}
	return errs
}

// requiredPrefix checks a name like a generateName, which may end with a dash. Upstream does that in envFrom.
func requiredPrefix(name string, at *field.Path) field.ErrorList {
	if name == "" || isSubdomain(name) {
		return requiredSubdomain(name, at)
	}
	return invalid(at, name, apivalidation.NameIsDNSSubdomain(name, true))
}

func validateProbes(c *corev1.Container, at *field.Path) field.ErrorList {
	errs := validateProbe(c.LivenessProbe, at.Child("livenessProbe"))
	errs = append(errs, validateProbe(c.ReadinessProbe, at.Child("readinessProbe"))...)
	errs = append(errs, validateProbe(c.StartupProbe, at.Child("startupProbe"))...)
	once := func(p *corev1.Probe, child string) {
		if p != nil && p.SuccessThreshold != 1 {
			errs = append(errs, field.Invalid(at.Child(child, "successThreshold"), p.SuccessThreshold, "must be 1"))
		}
	}
	once(c.LivenessProbe, "livenessProbe")
	once(c.StartupProbe, "startupProbe")
	if p := c.ReadinessProbe; p != nil && p.TerminationGracePeriodSeconds != nil {
		errs = append(errs, field.Invalid(at.Child("readinessProbe", "terminationGracePeriodSeconds"), p.TerminationGracePeriodSeconds, "must not be set for readinessProbes"))
	}
	return errs
}

func validateProbe(p *corev1.Probe, at *field.Path) field.ErrorList {
	if p == nil {
		return nil
	}
	h := corev1.LifecycleHandler{Exec: p.Exec, HTTPGet: p.HTTPGet, TCPSocket: p.TCPSocket}
	errs := validateHandler(&h, p.GRPC, at)
	errs = append(errs, nonNegative(p.InitialDelaySeconds, at.Child("initialDelaySeconds"))...)
	errs = append(errs, nonNegative(p.TimeoutSeconds, at.Child("timeoutSeconds"))...)
	errs = append(errs, nonNegative(p.PeriodSeconds, at.Child("periodSeconds"))...)
	errs = append(errs, nonNegative(p.SuccessThreshold, at.Child("successThreshold"))...)
	errs = append(errs, nonNegative(p.FailureThreshold, at.Child("failureThreshold"))...)
	if g := p.TerminationGracePeriodSeconds; g != nil && *g <= 0 {
		errs = append(errs, field.Invalid(at.Child("terminationGracePeriodSeconds"), *g, "must be greater than 0"))
	}
	return errs
}

func validateHooks(l *corev1.Lifecycle, s *corev1.PodSpec, at *field.Path) field.ErrorList {
	if l == nil {
		return nil
	}
	grace := s.TerminationGracePeriodSeconds
	var errs field.ErrorList
	hook := func(h *corev1.LifecycleHandler, child string) {
		if h == nil {
			return
		}
		errs = append(errs, validateHandler(h, nil, at.Child(child))...)
		if h.Sleep != nil && h.Exec == nil && h.HTTPGet == nil && h.TCPSocket == nil && grace != nil && (h.Sleep.Seconds < 0 || h.Sleep.Seconds > *grace) {
			errs = append(errs, field.Invalid(at.Child(child, "sleep"), h.Sleep.Seconds,
				fmt.Sprintf("must be non-negative and less than terminationGracePeriodSeconds (%d)", *grace)))
		}
	}
	hook(l.PostStart, "postStart")
	hook(l.PreStop, "preStop")
	switch {
	case l.StopSignal == nil:
	case s.OS == nil:
		errs = append(errs, field.Forbidden(at.Child("stopSignal"), "may not be set for containers with empty `spec.os.name`"))
	case s.OS.Name == corev1.Windows:
		errs = append(errs, optionalOneOf(l.StopSignal, []corev1.Signal{corev1.SIGKILL, corev1.SIGTERM}, at, "stopSignal")...)
	case s.OS.Name == corev1.Linux:
		errs = append(errs, optionalOneOf(l.StopSignal, linuxSignals(), at, "stopSignal")...)
	}
	return errs
}

// linuxSignals returns the sorted values of stopSignal.
func linuxSignals() (signals []corev1.Signal) {
	names := strings.Fields(`ABRT ALRM BUS CHLD CLD CONT FPE HUP ILL INT IO IOT KILL PIPE POLL PROF PWR QUIT SEGV STKFLT STOP SYS TERM TRAP
		TSTP TTIN TTOU URG USR1 USR2 VTALRM WINCH XCPU XFSZ RTMIN RTMIN+15 RTMAX`)
	for i := 1; i < 15; i++ {
		names = append(names, "RTMIN+"+itoa(i), "RTMAX-"+itoa(i))
	}
	slices.Sort(names)
	for _, name := range names {
		signals = append(signals, corev1.Signal("SIG"+name))
	}
	return signals
}

func validateHTTPProtocol(g *corev1.HTTPGetAction, at *field.Path) field.ErrorList {
	switch {
	case g.Protocol == nil || *g.Protocol != corev1.HTTPProtocolHTTP2:
		return optionalOneOf(g.Protocol, httpProtocols, at, "protocol")
	case g.Scheme != corev1.URISchemeHTTP:
		return field.ErrorList{field.Invalid(at.Child("protocol"), *g.Protocol, "is only supported with HTTP (H2C)")}
	}
	return invalidIf(g.Host != "", at.Child("host"), g.Host, "must be empty when `protocol` is \"HTTP2\"")
}

func validateHandler(h *corev1.LifecycleHandler, grpc *corev1.GRPCAction, at *field.Path) field.ErrorList {
	var errs field.ErrorList
	handlers := 0
	count := func(set bool, child string) bool {
		if set {
			handlers++
			if handlers > 1 {
				errs = append(errs, field.Forbidden(at.Child(child), "may not specify more than 1 handler type"))
				return false
			}
		}
		return set
	}
	if count(h.Exec != nil, "exec") && len(h.Exec.Command) == 0 {
		errs = append(errs, field.Required(at.Child("exec", "command"), ""))
	}
	if count(h.HTTPGet != nil, "httpGet") {
		errs = append(errs, checkPortOrName(h.HTTPGet.Port, at.Child("httpGet", "port"))...)
		errs = append(errs, oneOf(h.HTTPGet.Scheme, urlSchemes, true, at.Child("httpGet", "scheme"))...)
		errs = append(errs, validateHTTPProtocol(h.HTTPGet, at.Child("httpGet"))...)
		for _, header := range h.HTTPGet.HTTPHeaders {
			errs = append(errs, invalid(at.Child("httpGet", "httpHeaders"), header.Name, validation.IsHTTPHeaderName(header.Name))...)
		}
	}
	if count(h.TCPSocket != nil, "tcpSocket") {
		errs = append(errs, checkPortOrName(h.TCPSocket.Port, at.Child("tcpSocket", "port"))...)
	}
	if count(grpc != nil, "grpc") {
		errs = append(errs, checkPort(grpc.Port, at.Child("grpc", "port"))...)
		errs = append(errs, optionalOneOf(grpc.Mode, grpcModes, at.Child("grpc"), "mode")...)
	}
	count(h.Sleep != nil, "sleep")
	if handlers == 0 {
		errs = append(errs, field.Required(at, "must specify a handler type"))
	}
	return errs
}
