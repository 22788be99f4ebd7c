// Package dns resolves names as programs in containers do: with the resolver of glibc 2.41 and the resolv.conf that the kubelet writes.
//
//	message.go     questions and responses
//	resolvconf.go  resolv.conf, by a pod's dnsPolicy and dnsConfig
//	resolver.go    the resolver: search list, attempts, time-outs
//
// The resolver does not know how a question reaches a server. Its caller passes a function that asks. Package coredns answers.
//
// glibc asks for IPv4 and IPv6 addresses at the same time. Both queries leave through one socket and reach the same server, so
// they are one message here that counts twice. They are lost together.
// Nothing is cached in a pod, as in images without a caching daemon.
//
// Not modelled: the resolvers of musl, Go and other runtimes, and the delay that the options single-request and single-request-reopen add.
package dns
