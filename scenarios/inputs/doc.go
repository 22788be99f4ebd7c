// Package files groups the packages that read a user's files as kubectl, kustomize, Argo CD and Flux do, and check what they contain.
package files
