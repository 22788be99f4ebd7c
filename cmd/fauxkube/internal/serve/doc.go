// Package serve puts a simulated cluster behind a socket, for kubectl and every other client of Kubernetes.
//
// One goroutine, the driver, owns the simulation. The goroutines of connections hand requests to it and wait for answers:
//
//	connection -> authenticate, read the body -> driver: start the call, let time go on -> exchange -> connection
//
// What a client does wrong, such as sending half a request or reading nothing, concerns its own goroutines: the driver never waits for
// one. The clock of type pace says how virtual time follows the time outside.
//
// Files: server.go (HTTP), driver.go (the simulation's goroutine), pace.go and rush.go (speeds), exchange.go (one answer), websocket.go,
// allowance.go (limits of a connection), control.go (the clock's API), places.go (the past and forks), certificate.go, kubeconfig.go.
package serve
