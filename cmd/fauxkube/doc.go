// Command fauxkube runs a whole Kubernetes on a virtual clock. Package cli contains its commands, and `fauxkube help` its manual.
package main
