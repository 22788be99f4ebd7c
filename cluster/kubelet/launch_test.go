package kubelet_test

import (
	"encoding/base64"
	"encoding/json"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"sigs.k8s.io/yaml"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/api/tokens"
)

const launchedPod = `
metadata: {name: p, namespace: default, labels: {app: web}}
spec:
  nodeName: node-0
  containers:
  - name: c
    image: example.com/team/operator:v1
    args: [--mode=$(MODE), $$(MODE), $(HOSTNAME), $(NONE)$(MODE), $(MODE, a$b$, $$$(MODE), $(DB_SERVICE_HOST)]
    resources: {limits: {memory: 64Mi}}
    envFrom:
    - {prefix: C_, configMapRef: {name: settings}}
    - {secretRef: {name: keys}}
    - {secretRef: {name: absent, optional: true}}
    env:
    - {name: EARLY, value: $(MODE)}
    - {name: MODE, value: $(C_key)-fast}
    - {name: password, value: overridden}
    - {name: KEY, valueFrom: {secretKeyRef: {name: keys, key: password}}}
    - {name: ABSENT, valueFrom: {configMapKeyRef: {name: settings, key: none, optional: true}}}
    - {name: APP, valueFrom: {fieldRef: {fieldPath: "metadata.labels['app']"}}}
    - {name: NODE, valueFrom: {fieldRef: {fieldPath: spec.nodeName}}}
    - {name: IP, valueFrom: {fieldRef: {fieldPath: status.podIP}}}
    - {name: MEMORY, valueFrom: {resourceFieldRef: {resource: limits.memory, divisor: 1Mi}}}
    - {name: CORES, valueFrom: {resourceFieldRef: {resource: limits.cpu}}}
    - {name: REQUEST, valueFrom: {resourceFieldRef: {resource: requests.cpu}}}
    volumeMounts:
    - {name: settings, mountPath: /etc/app}
    - {name: settings, mountPath: /config.yaml, subPath: key}
    - {name: keys, mountPath: /keys/}
    - {name: keys, mountPath: /part, subPath: deep}
    - {name: scratch, mountPath: /keys/deep}
    - {name: info, mountPath: /info}
  volumes:
  - {name: settings, configMap: {name: settings}}
  - {name: keys, secret: {secretName: keys, items: [{key: password, path: deep/a}, {key: password, path: b}]}}
  - {name: scratch, emptyDir: {}}
  - {name: info, downwardAPI: {items: [{path: cores, resourceFieldRef: {containerName: c, resource: limits.cpu}}]}}
`

// services is a store that has only Services.
type services []api.Object

func (services) Get(*api.Resource, string) (api.Object, bool)               { return nil, false }
func (s services) List(*api.Resource, string, labels.Selector) []api.Object { return s }

func TestLaunchHasArgumentsEnvironmentAndFiles(t *testing.T) {
	w := readyWorld(t, nil, 1)
	w.create(w.configMap("settings", "very"))
	w.create(&corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: "default", Name: "keys"}, Data: map[string][]byte{"password": []byte("$(MODE)")}})
	pod := &corev1.Pod{}
	if err := yaml.UnmarshalStrict([]byte(launchedPod), pod); err != nil {
		t.Fatal(err)
	}
	w.create(pod)
	w.eventually(time.Minute, "the pod runs", func() bool { return w.running("p") })
	db := &corev1.Service{ObjectMeta: metav1.ObjectMeta{Name: "db"}, Spec: corev1.ServiceSpec{ClusterIP: "10.96.0.7", Ports: []corev1.ServicePort{{Name: "a-b", Port: 5}}}}
	l := w.nodes[0].Launch(w.pod("p"), "c", "10.128.0.9", services{db})

	args := []string{"operator", "--mode=very-fast", "$(MODE)", "$(HOSTNAME)", "$(NONE)very-fast", "$(MODE", "a$b$", "$very-fast", "10.96.0.7"}
	if !slices.Equal(l.Args, args) {
		t.Errorf("the arguments are %q, want %q", l.Args, args)
	}
	env := strings.Fields(`APP=web CORES=4 C_key=very DB_PORT=tcp://10.96.0.7:5 DB_PORT_5_TCP=tcp://10.96.0.7:5 DB_PORT_5_TCP_ADDR=10.96.0.7
		DB_PORT_5_TCP_PORT=5 DB_PORT_5_TCP_PROTO=tcp DB_SERVICE_HOST=10.96.0.7 DB_SERVICE_PORT=5 DB_SERVICE_PORT_A_B=5 EARLY=$(MODE) HOSTNAME=p
		IP=10.128.0.9 KEY=$(MODE) MEMORY=64 MODE=very-fast NODE=node-0 REQUEST=0 password=overridden`)
	if !slices.Equal(l.Env, env) {
		t.Errorf("the environment is\n%q, want\n%q", l.Env, env)
	}
	const account = "/var/run/secrets/kubernetes.io/serviceaccount/"
	content, _ := tokens.Split(string(l.Files[account+"token"]))
	body, _ := base64.RawURLEncoding.DecodeString(strings.TrimSuffix(strings.TrimPrefix(content, tokens.Prefix), "."))
	var claims tokens.Claims
	if err := json.Unmarshal(body, &claims); err != nil || claims.Bound.Pod.UID != w.pod("p").UID || claims.Audiences[0] != tokens.Issuer {
		t.Errorf("the token has the claims %s (%v)", body, err)
	}
	delete(l.Files, account+"token")
	files := map[string]string{
		"/etc/app/": "", "/etc/app/key": "very", "/config.yaml": "very", "/keys/": "", "/keys/b": "$(MODE)", "/keys/deep/": "", "/part/": "", "/part/a": "$(MODE)",
		"/info/": "", "/info/cores": "4", account: "", account + "namespace": "default",
	}
	if !maps.EqualFunc(l.Files, files, func(a []byte, b string) bool { return string(a) == b }) {
		t.Errorf("the files are\n%q, want\n%q", l.Files, files)
	}
}
