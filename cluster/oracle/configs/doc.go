// Package configs checks that the tables in scenarios/inputs/configs give a class to each field of kubeadm's types, each argument
// of the kubelet and each feature gate of k8s.io/kubernetes v1.37, and that the tables in scenarios/inputs/versions are complete.
// It reads upstream's source instead of compiling it.
package configs
