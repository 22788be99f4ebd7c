//sim:allow clock the clock is that of the bubble, which the simulation moves

package guest

import (
	"errors"
	"io"
	"net"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"runtime"
	"strconv"
	"strings"
	"syscall"
	"time"

	"github.com/fauxkube/fauxkube/cluster/hosting/turns"
)

// outputOf describes a request without what depends on the host or on the order of goroutines.
func (b *Bubble) outputOf(r *http.Request) (o turns.Output, err error) {
	o = turns.Output{Kind: turns.Request, Method: r.Method, URL: b.withSeededTimeout(r.URL).RequestURI(), Header: turns.HeaderOf(r.Header)}
	for i := range o.Header {
		if f := &o.Header[i]; f.Name == "User-Agent" {
			f.Value = userAgent(f.Value)
		}
	}
	if r.Body != nil {
		o.Body, err = io.ReadAll(r.Body)
		err = errors.Join(err, r.Body.Close())
	}
	if r.URL.Hostname() != turns.ServerName {
		o.URL = r.URL.Scheme + "://" + r.URL.Host + o.URL
	}
	return o, err
}

// userAgent removes the host's platform from client-go's default. A built program has the name of the container's command; in a
// test's own process, "test" replaces the name of the executable. API servers derive the names of field managers from it.
func userAgent(agent string) string {
	if rest, isDefault := strings.CutPrefix(agent, executable+"/"); isDefault && process == nil {
		agent = "test/" + rest
	}
	return strings.Replace(agent, "("+runtime.GOOS+"/"+runtime.GOARCH+")", "(linux/amd64)", 1)
}

var executable = filepath.Base(os.Args[0])

// minWatchSeconds is the least time after which a reflector has its watch end. It draws up to twice that (defaultMinWatchTimeout in
// client-go's tools/cache).
const minWatchSeconds = 300

// withSeededTimeout draws the timeout of a reflector's watch again. Reflectors share one source of random numbers, so their own draws
// depend on the order of their goroutines.
func (b *Bubble) withSeededTimeout(u *url.URL) *url.URL {
	if !strings.Contains(u.RawQuery, "allowWatchBookmarks=true") {
		return u
	}
	query := u.Query()
	if seconds, _ := strconv.Atoi(query.Get("timeoutSeconds")); seconds < minWatchSeconds || seconds >= 2*minWatchSeconds {
		return u
	}
	query.Del("timeoutSeconds")
	query.Del("timeout") // Typed clients repeat it here, which has no effect on a watch.
	drawn := b.hash(time.Now(), &turns.Output{URL: u.Path + query.Encode()}) % minWatchSeconds
	query.Set("timeoutSeconds", strconv.FormatUint(minWatchSeconds+drawn, 10))
	seeded := *u
	seeded.RawQuery = query.Encode()
	return &seeded
}

// errorOf returns the error of a failed connection as Go's HTTP client has it. client-go decides by it whether to repeat a request, and
// whether to resume a watch or to list again.
func errorOf(in *turns.Input) error {
	switch in.Cause {
	case turns.Refused:
		return &net.OpError{Op: "dial", Net: "tcp", Err: os.NewSyscallError("connect", syscall.ECONNREFUSED)}
	case turns.Reset:
		return &net.OpError{Op: "read", Net: "tcp", Err: os.NewSyscallError("read", syscall.ECONNRESET)}
	case turns.Lost:
		return errors.New("http2: client connection lost")
	case turns.Unreachable:
		return &net.OpError{Op: "dial", Net: "tcp", Err: os.ErrDeadlineExceeded}
	case turns.TimedOut:
		return &net.OpError{Op: "read", Net: "tcp", Err: os.ErrDeadlineExceeded}
	case turns.Other:
	}
	return errors.New(in.Error)
}
