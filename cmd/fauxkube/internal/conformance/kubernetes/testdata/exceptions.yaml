# Tests of tests.txt that are known to fail, each with its reason. A test that is listed here and passes fails the run too.
"[sig-apps] Job should allow to use the pod failure policy on exit code to fail the job early [Conformance]": >-
  its container is a shell script that fails unless a file exists on the node, and Fauxkube runs no programs
"[sig-api-machinery] StorageVersionMigration CRUD Tests storagemigration.k8s.io/v1 StorageVersionMigration [Conformance]": >-
  StorageVersionMigrations are not served
"[sig-auth] PodCertificateRequest API [Privileged:ClusterAdmin] should support PodCertificateRequest API operations [Conformance]": >-
  PodCertificateRequests are not served
? >-
  [sig-auth] [FeatureGate:ClusterTrustBundle] [FeatureGate:ClusterTrustBundleProjection]
  CRUD Tests certificates.k8s.io/v1 ClusterTrustBundles [MinimumKubeletVersion:1.37] [Conformance]
: ClusterTrustBundles are not served
"[sig-node] [DRA] CRUD Tests resource.k8s.io/v1 DeviceTaintRule [Conformance]": >-
  DeviceTaintRules are not served
