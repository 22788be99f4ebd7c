package rest

import (
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/sim/host"
	"github.com/fauxkube/fauxkube/sim/network"
)

// Locate reads an object, as an API server does before it connects a client to a pod. done also gets the process of that server.
func (f *Front) Locate(r *api.Request, done func(o api.Object, server *host.Process, err error)) {
	f.conn.Call(f.unary, r, api.SizeOfRequest(r), 0, func(payload any, err error) {
		switch server := f.conn.Server(); {
		case err != nil:
			done(nil, nil, err)
		case server == nil:
			done(nil, nil, network.ErrReset)
		default:
			done(payload.(*api.Response).Object, server, nil)
		}
	})
}
