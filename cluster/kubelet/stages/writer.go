package stages

import (
	"strconv"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
)

const second = time.Second

// writer counts the bytes of the JSON that known templates render.
type writer struct {
	bytes int
	stamp string // the result of Now
}

// plainText reports whether a string needs no escaping in JSON and YAML.
func plainText(s string) bool {
	for i := 0; i < len(s); i++ {
		if c := s[i]; c < ' ' || c > '~' || c == '"' || c == '\\' || c == '<' || c == '>' || c == '&' {
			return false
		}
	}
	return true
}

func plainContainers(containers []corev1.Container) bool {
	for i := range containers {
		if !plainText(containers[i].Name) || !plainText(containers[i].Image) {
			return false
		}
	}
	return len(containers) > 0
}

// raw appends text and replaces each ~ by the timestamp.
func (w *writer) raw(text string) {
	w.bytes += len(text) + strings.Count(text, "~")*(len(w.stamp)-1)
}

// member appends a key with a string value that needs no escaping.
func (w *writer) member(key, value string) {
	w.bytes += len(key) + len(value) + len(`"":""`)
}

func (w *writer) comma(i int) {
	if i > 0 {
		w.bytes++
	}
}

func (w *writer) podReady(containers []corev1.Container, hostIPs, podIPs []string) {
	w.raw(`{"status":{"conditions":[`)
	for i, t := range readyConditions {
		w.comma(i)
		w.raw(`{"lastTransitionTime":"~","status":"True","type":"`)
		w.raw(string(t))
		w.raw(`"}`)
	}
	w.raw(`],"containerStatuses":[`)
	for i := range containers {
		w.comma(i)
		w.raw(`{`)
		w.member("image", containers[i].Image)
		w.raw(`,`)
		w.member("name", containers[i].Name)
		w.raw(`,"ready":true,"restartCount":0,"state":{"running":{"startedAt":"~"}}}`)
	}
	w.raw(`],`)
	w.addresses("hostIP", hostIPs)
	w.raw(`"initContainerStatuses":null,"phase":"Running",`)
	w.addresses("podIP", podIPs)
	w.raw(`"startTime":"~"}}`)
}

// addresses appends the address and the list of addresses with a trailing comma, or nothing if there are none.
func (w *writer) addresses(key string, ips []string) {
	if len(ips) == 0 {
		return
	}
	w.member(key, ips[0])
	w.raw(`,"` + key + `s":[`)
	for i, ip := range ips {
		w.comma(i)
		w.raw(`{`)
		w.member("ip", ip)
		w.raw(`}`)
	}
	w.raw(`],`)
}

func (w *writer) podEnds(containers []corev1.Container, exitCode int32, reason, phase string) {
	w.raw(`{"status":{"containerStatuses":[`)
	for i := range containers {
		w.comma(i)
		w.raw(`{`)
		w.member("image", containers[i].Image)
		w.raw(`,`)
		w.member("name", containers[i].Name)
		w.raw(`,"ready":false,"restartCount":0,"started":false,"state":{"terminated":{"exitCode":`)
		w.raw(strconv.Itoa(int(exitCode)))
		w.raw(`,"finishedAt":"~","reason":"` + reason + `","startedAt":"~"}}}`)
	}
	w.raw(`],"phase":"` + phase + `"}}`)
}

func (w *writer) heartbeat(node *corev1.Node, port int) {
	w.raw(`{"status":{"addresses":[`)
	for i, a := range node.Status.Addresses {
		w.comma(i)
		w.raw(`{`)
		w.member("address", a.Address)
		w.raw(`,`)
		w.member("type", string(a.Type))
		w.raw(`}`)
	}
	w.raw(`],"conditions":[`)
	w.conditions(node)
	w.raw(`]`)
	w.endpoint(port)
	w.raw(`}}`)
}

// conditions appends the conditions of a healthy node.
func (w *writer) conditions(node *corev1.Node) {
	since := node.CreationTimestamp.UTC().Format(time.RFC3339)
	for i, c := range nodeConditions {
		w.comma(i)
		w.raw(`{"lastHeartbeatTime":"~","lastTransitionTime":"` + since + `",`)
		w.member("message", c.Message)
		w.raw(`,`)
		w.member("reason", c.Reason)
		w.raw(`,`)
		w.member("status", string(c.Status))
		w.raw(`,`)
		w.member("type", string(c.Type))
		w.raw(`}`)
	}
}

// endpoint appends the kubelet's port with a leading comma, or nothing if it is 0.
func (w *writer) endpoint(port int) {
	if port == 0 {
		return
	}
	w.raw(`,"daemonEndpoints":{"kubeletEndpoint":{"Port":`)
	w.raw(strconv.Itoa(port))
	w.raw(`}}`)
}
