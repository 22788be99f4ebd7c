package turns

// A Request of a built program whose URL is absolute is for the network of the pods. Beside http and https, it can have these schemes.
const (
	// SchemeDial connects to the URL's host and port.
	SchemeDial = "tcp"
	// SchemeTalk says that the program has used such a connection. It always fails.
	SchemeTalk = "stream"
	// SchemeLookup asks for the addresses of the URL's host. The answer has one in each line, or the status 404.
	SchemeLookup = "dns"
)

// NoCredentials is the Authorization of a built program's request to the API that had none. A request with the pod's own token has no
// such field.
const NoCredentials = "None"

// ExecResult, as JSON, is the body of the answer to pods/exec. It follows the status 101 when the command has ended.
type ExecResult struct {
	Stdout, Stderr string
	// Status is a Status of the API as JSON.
	Status string
}
