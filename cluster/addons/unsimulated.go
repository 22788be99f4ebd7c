package addons

import (
	"encoding/json"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// ConstraintGroup has the kinds that Gatekeeper's ConstraintTemplates define.
const ConstraintGroup = "constraints.gatekeeper.sh"

// Values of Kind.Effect.
const (
	meshes   = "add proxies, and route or refuse requests"
	routes   = "route requests from outside"
	filters  = "refuse or redirect connections"
	admits   = "refuse or change objects"
	balances = "configure load balancers"
	observes = "configure monitoring"
	starts   = "start pods, which are not tested"
	resizes  = "change the requests of pods and may evict them, unless updateMode is Off"
	replaces = "replace workloads with copies, create their Services, and roll them out in steps"
)

// unsimulatedKinds are accepted although their add-ons would change what happens.
var unsimulatedKinds = slices.Concat(
	would("Istio", meshes,
		group{"networking.istio.io", "v1 v1beta1 v1alpha3", "VirtualService DestinationRule Gateway ServiceEntry Sidecar WorkloadEntry WorkloadGroup", ""},
		group{"networking.istio.io", "v1alpha3", "EnvoyFilter", ""},
		group{"networking.istio.io", "v1beta1", "ProxyConfig", ""},
		group{"security.istio.io", "v1 v1beta1", "AuthorizationPolicy PeerAuthentication RequestAuthentication", ""},
		group{"telemetry.istio.io", "v1 v1alpha1", "Telemetry", ""},
		group{"extensions.istio.io", "v1alpha1", "WasmPlugin TrafficExtension", ""}),
	would("Linkerd", meshes,
		group{"linkerd.io", "v1alpha2 v1alpha1", "ServiceProfile", ""},
		group{"policy.linkerd.io", "v1beta3 v1beta2 v1beta1 v1alpha1", "Server HTTPRoute", ""},
		group{"policy.linkerd.io", "v1beta1 v1alpha1", "ServerAuthorization", ""},
		group{"policy.linkerd.io", "v1alpha1", "AuthorizationPolicy MeshTLSAuthentication NetworkAuthentication EgressNetwork HTTPLocalRateLimitPolicy", ""}),
	would("Vertical Pod Autoscaler", resizes,
		group{"autoscaling.k8s.io", "v1 v1beta2", "VerticalPodAutoscaler", ""}),
	would("Cilium", filters,
		group{"cilium.io", "v2", "CiliumNetworkPolicy CiliumLocalRedirectPolicy CiliumEnvoyConfig", "CiliumClusterwideNetworkPolicy CiliumEgressGatewayPolicy"},
		group{"cilium.io", "v2 v2alpha1", "", "CiliumCIDRGroup CiliumLoadBalancerIPPool"},
		group{"cilium.io", "v2alpha1", "", "CiliumL2AnnouncementPolicy"},
		group{name: "cilium.io", versions: "v2", clusterScoped: "CiliumClusterwideEnvoyConfig"},
		group{name: "cilium.io", versions: "v2alpha1", clusterScoped: "CiliumBGPPeeringPolicy CiliumPodIPPool"},
		group{name: "cilium.io", versions: "v2 v2alpha1", namespaced: "CiliumNodeConfig",
			clusterScoped: "CiliumBGPClusterConfig CiliumBGPPeerConfig CiliumBGPAdvertisement CiliumBGPNodeConfigOverride"}),
	would("Calico", filters,
		group{"projectcalico.org", "v3", "NetworkPolicy NetworkSet", "GlobalNetworkPolicy GlobalNetworkSet"},
		group{"crd.projectcalico.org", "v1", "NetworkPolicy NetworkSet", "GlobalNetworkPolicy GlobalNetworkSet"}),
	would("Amazon VPC CNI", filters, group{"vpcresources.k8s.aws", "v1beta1", "SecurityGroupPolicy", ""}),
	would(traefik, routes,
		group{"traefik.io", "v1alpha1", "IngressRoute IngressRouteTCP IngressRouteUDP MiddlewareTCP TraefikService ServersTransport ServersTransportTCP TLSStore", ""},
		group{"traefik.containo.us", "v1alpha1", "IngressRoute IngressRouteTCP IngressRouteUDP Middleware MiddlewareTCP TraefikService ServersTransport TLSOption TLSStore", ""}),
	would("OpenShift's router", routes, group{"route.openshift.io", "v1", "Route", ""}),
	would("Contour", routes, group{"projectcontour.io", "v1", "HTTPProxy TLSCertificateDelegation", ""}),
	would("Contour", routes, group{name: "projectcontour.io", versions: "v1alpha1", namespaced: "ExtensionService ContourConfiguration"}),
	would("Kong", routes,
		group{"configuration.konghq.com", "v1", "KongPlugin KongConsumer KongIngress", "KongClusterPlugin"},
		group{"configuration.konghq.com", "v1beta1", "KongUpstreamPolicy", ""},
		group{name: "configuration.konghq.com", versions: "v1beta1", namespaced: "KongConsumerGroup TCPIngress UDPIngress"},
		group{name: "configuration.konghq.com", versions: "v1alpha1", namespaced: "IngressClassParameters KongCustomEntity",
			clusterScoped: "KongLicense KongVault"}),
	would("Envoy Gateway", routes, group{"gateway.envoyproxy.io", "v1alpha1",
		"Backend EnvoyPatchPolicy EnvoyExtensionPolicy BackendTrafficPolicy ClientTrafficPolicy SecurityPolicy EnvoyProxy HTTPRouteFilter", ""}),
	would("Kyverno", admits,
		group{"kyverno.io", "v1 v2beta1", "Policy", "ClusterPolicy"},
		group{"kyverno.io", "v2 v2beta1 v2alpha1", "PolicyException CleanupPolicy", "ClusterCleanupPolicy"},
		group{"policies.kyverno.io", "v1 v1beta1 v1alpha1", "PolicyException", "ValidatingPolicy MutatingPolicy GeneratingPolicy ImageValidatingPolicy DeletingPolicy"},
		group{"policies.kyverno.io", "v1 v1beta1",
			"NamespacedValidatingPolicy NamespacedMutatingPolicy NamespacedGeneratingPolicy NamespacedImageValidatingPolicy NamespacedDeletingPolicy", ""}),
	would("Gatekeeper", admits,
		group{"templates.gatekeeper.sh", "v1 v1beta1 v1alpha1", "", "ConstraintTemplate"},
		group{"config.gatekeeper.sh", "v1alpha1", "Config", ""},
		group{"mutations.gatekeeper.sh", "v1 v1beta1 v1alpha1", "", "Assign AssignMetadata ModifySet"},
		group{"mutations.gatekeeper.sh", "v1alpha1", "", "AssignImage"}),
	would("AWS Load Balancer Controller", balances,
		group{"elbv2.k8s.aws", "v1beta1 v1alpha1", "TargetGroupBinding", ""},
		group{"elbv2.k8s.aws", "v1beta1", "ALBTargetControlConfig", "IngressClassParams"},
		group{"gateway.k8s.aws", "v1 v1beta1", "ListenerRuleConfiguration LoadBalancerConfiguration TargetGroupConfiguration", ""}),
	would(gke, balances,
		group{"networking.gke.io", "v1", "HealthCheckPolicy GCPBackendPolicy GCPGatewayPolicy", ""},
		group{"networking.gke.io", "v1 v1beta1", "ServiceAttachment", ""}),
	would("Azure's ALB Controller", balances, group{"alb.networking.azure.io", "v1", "ApplicationLoadBalancer HealthCheckPolicy IngressExtension RoutePolicy", ""}),
	would("MetalLB", balances,
		group{"metallb.io", "v1beta1", "IPAddressPool L2Advertisement BGPAdvertisement", ""},
		group{name: "metallb.io", versions: "v1beta1", namespaced: "BFDProfile Community"},
		group{"metallb.io", "v1beta2 v1beta1", "BGPPeer", ""}),
	would("ExternalDNS", "publish DNS records", group{"externaldns.k8s.io", "v1alpha1", "DNSEndpoint", ""}),
	would("the snapshot controller", "take snapshots of volumes", group{"snapshot.storage.k8s.io", "v1", "VolumeSnapshot", "VolumeSnapshotClass VolumeSnapshotContent"}),
	would("Velero", "take backups", group{"velero.io", "v1", "Backup Schedule BackupStorageLocation VolumeSnapshotLocation", ""}),
	would("Flagger", replaces,
		group{"flagger.app", "v1beta1", "Canary MetricTemplate AlertProvider", ""}),
	would(grafanaOperator, observes,
		group{"grafana.integreatly.org", "v1beta1", "GrafanaDatasource GrafanaFolder GrafanaAlertRuleGroup GrafanaContactPoint GrafanaNotificationPolicy", ""}),
	would("VictoriaMetrics Operator", observes, group{"operator.victoriametrics.com", "v1beta1", "VMServiceScrape VMPodScrape VMNodeScrape VMProbe VMRule", ""}),
	would(grafanaOperator, observes, group{name: "grafana.integreatly.org", versions: "v1beta1",
		namespaced: "GrafanaLibraryPanel GrafanaManifest GrafanaMuteTiming GrafanaNotificationPolicyRoute GrafanaNotificationTemplate " +
			"GrafanaServiceAccount"}),
	would("VictoriaMetrics Operator", observes,
		group{name: "operator.victoriametrics.com", versions: "v1beta1", namespaced: "VMAlertmanagerConfig VMScrapeConfig VMStaticScrape"}),
	would(GatewayAPI, routes,
		group{name: "gateway.networking.x-k8s.io", versions: "v1alpha1", namespaced: "XBackend XBackendTrafficPolicy"}),
	would("OpenTelemetry Operator", "add agents to pods", group{"opentelemetry.io", "v1alpha1", "Instrumentation", ""}),

	// These workloads only observe an application, which can be tested without them. A database does not belong here.
	would("OpenTelemetry Operator", starts, group{"opentelemetry.io", "v1beta1 v1alpha1", "OpenTelemetryCollector", ""}),
	would(grafanaOperator, starts, group{"grafana.integreatly.org", "v1beta1", "Grafana", ""}),
	would(prometheusOperator, starts, group{monitoringGroup, "v1", "Prometheus Alertmanager ThanosRuler", ""}, group{monitoringGroup, "v1alpha1", "PrometheusAgent", ""}),
)

// group lists the kinds of an API group that have the same versions. Spaces separate the items.
type group struct{ name, versions, namespaced, clusterScoped string }

func would(addOn Name, effect string, groups ...group) (kinds []Kind) {
	for _, g := range groups {
		for i, kind := range strings.Fields(g.namespaced + " " + g.clusterScoped) {
			kinds = append(kinds, Kind{
				AddOn: addOn, Effect: effect, Group: g.name, Kind: kind, Plural: plural(g.name, strings.ToLower(kind)),
				Versions: strings.Fields(g.versions), ClusterScoped: i >= len(strings.Fields(g.namespaced)),
			})
		}
	}
	return kinds
}

func plural(group, singular string) string {
	switch {
	case group == ConstraintGroup, group == "mutations.gatekeeper.sh", strings.HasSuffix(singular, "params"),
		strings.HasSuffix(singular, "rules"),
		group == "alb.networking.azure.io" && singular != "routepolicy":
		return singular
	case strings.HasSuffix(singular, "s"):
		return singular + "es"
	case strings.HasSuffix(singular, "y") && !strings.HasSuffix(singular, "ay") && !strings.HasSuffix(singular, "ey"):
		return strings.TrimSuffix(singular, "y") + "ies"
	}
	return singular + "s"
}

// constraint returns a kind of ConstraintGroup. Its template is usually in the cluster, so every name is possible.
func constraint(kind string) *Kind {
	if kinds := would("Gatekeeper", admits, group{ConstraintGroup, "v1beta1 v1 v1alpha1", "", kind}); len(kinds) == 1 {
		return &kinds[0]
	}
	return nil
}

// StartsPods reports whether the kind stands for a workload that is not simulated. k may be nil.
func (k *Kind) StartsPods() bool { return k != nil && k.Effect == starts }

// ActsOnRequests reports whether the add-on would decide where requests go, or whether they arrive.
func (k *Kind) ActsOnRequests() bool {
	return slices.Contains([]string{meshes, routes, filters, balances}, k.Effect)
}

// ActsOnWorkloads reports whether an object of the kind would make the add-on refuse or change workloads or their pods.
func (k *Kind) ActsOnWorkloads(o *api.Custom) bool {
	switch k.Effect {
	case admits:
		return !k.onlyReports(o)
	case resizes:
		return o.FieldOf(".spec.updatePolicy.updateMode") != "Off"
	}
	return k.Effect == replaces
}

// onlyReports is true for a constraint of Gatekeeper that does not deny, and for a policy of Kyverno whose rules only validate and audit.
func (k *Kind) onlyReports(o *api.Custom) bool {
	if action := o.FieldOf(".spec.enforcementAction"); k.Group == ConstraintGroup {
		return action == "dryrun" || action == "warn"
	}
	spec, err := json.Marshal(o.FieldOf(".spec"))
	acts := func(word string) bool { return strings.Contains(strings.ToLower(string(spec)), `"`+word+`"`) }
	return err == nil && k.Group == "kyverno.io" && acts("validate") &&
		!slices.ContainsFunc([]string{"enforce", "mutate", "generate", "verifyimages"}, acts)
}

// KindsOf returns the names of the known kinds of an API group.
func KindsOf(group string) (names []string) {
	for _, kinds := range all {
		for i := range kinds {
			if kinds[i].Group == group {
				names = append(names, kinds[i].Kind)
			}
		}
	}
	return names
}
