// Package schemas checks the schemas of server-side apply, cluster/apiserver/ownership/builtin.yaml, against upstream's
// OpenAPI documents, and discovery against its discovery documents. After adding a kind or upgrading Kubernetes, run `make generate`.
// PodGroups are left out, because upstream no longer has their version.
package schemas
