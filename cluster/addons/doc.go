// Package addons lists the custom kinds of programs that many clusters have installed, such as KEDA. Manifests may contain objects of
// these kinds without their CustomResourceDefinitions. The cluster then gets a definition whose schema accepts everything, so the
// component that handles a kind must report the fields that it does not know.
package addons
