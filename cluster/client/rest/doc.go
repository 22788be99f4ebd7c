// Package rest connects programs that speak Kubernetes' REST protocol to a simulated cluster. Inside the simulation, the API
// is a matter of typed values (api.Request and api.Response); this package translates between them and HTTP.
//
//	front := rest.New(process, network, server)
//	cancel := front.Send(httpRequest, body, user, answer)
//
// A request travels through the simulated network like that of any component, from the process to an API server. The answer arrives
// piece by piece, in events of the simulation, and a watch goes on until it is cancelled. The package starts no goroutines
// and reads no clock: whoever has a socket, or a client in other goroutines, moves the data between the two.
//
// Files: front.go (one request's way), parse.go (HTTP to api.Request), plain.go, refused.go, bounded.go; form.go, table.go, encode.go and protobuf.go (answers);
// watching.go; heartbeats.go; documents.go, discovery.go, openapi.go, openapiv2.go, schema.go and required.go (what the API says of itself);
// metrics.go (the metrics APIs, whose paths and answers are different); versions.go (what depends on the version of Kubernetes).
//
// # What is spoken
//
// All verbs of objects and collections, with the subresources that the API servers have; bodies in JSON, YAML or protobuf;
// answers in the same, of whole objects, of their metadata, or as tables; discovery and OpenAPI v2 and v3. What a program in a
// container would have to answer, such as its log, is refused with a sentence that says so.
package rest
