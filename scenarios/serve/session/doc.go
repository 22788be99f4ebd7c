// Package session lets clients outside of the simulation talk to the cluster of a run, and repeats what they did without them.
//
//	s, err := session.Open(run)
//	call, reply := s.Read(httpRequest, body)   // reply is for what needs no API server
//	cancel := s.Start(call, answer)
//	err = s.Advance(until, nil)                // the answer arrives meanwhile
//
// A session knows no socket and no clock but the virtual one: whoever owns it decides how far time goes on between two requests. Each
// request happens at an instant of virtual time, after everything else of that instant. A Recording holds these instants, so that a
// session can be repeated to the same digest.
//
// A request is the administrator's unless it has Credentials. It is authenticated once, when it is read, and its operation records the user
// (identity.go). The tokens of service accounts in its body are masked (tokens.go).
//
// The calls of real webhooks go the other way: the owner gets them from TakeCalls, and passes each response to Answer, which records it.
//
// It is used from one goroutine, like the run.
package session
