package format

// ExecAnswer is the result of a command in a container.
type ExecAnswer struct {
	Command  string   `json:"command" jsonschema_description:"The command's words, separated by spaces. * stands for any text."`
	Pod      string   `json:"pod,omitempty" jsonschema_description:"A pattern for the pod's name, such as *-0. Default: all pods."`
	Stdout   string   `json:"stdout,omitempty" jsonschema_description:"The standard output. $HOSTNAME, $POD_NAMESPACE and $POD_IP stand for the pod's name, namespace and address."`
	Stderr   string   `json:"stderr,omitempty" jsonschema_description:"The standard error, with the same variables."`
	ExitCode int      `json:"exitCode,omitempty" jsonschema:"minimum=0,maximum=255" jsonschema_description:"The exit code of the command. Default: 0."`
	Takes    Duration `json:"takes,omitempty" jsonschema_description:"How long the command runs. Default: 0s."`

	Line int `json:"-"`
}

// HTTPAnswer is a container's response to a request.
type HTTPAnswer struct {
	Port        int      `json:"port" jsonschema:"minimum=1,maximum=65535" jsonschema_description:"The container's port, not that of a Service."`
	Method      string   `json:"method,omitempty" jsonschema_description:"The request's method, such as GET. Default: all methods."`
	Path        string   `json:"path,omitempty" jsonschema_description:"The request's path. * stands for any text. The query counts only if this has a question mark. Default: all paths."`
	Pod         string   `json:"pod,omitempty" jsonschema_description:"A pattern for the pod's name, such as *-0. Default: all pods."`
	Status      int      `json:"status,omitempty" jsonschema:"minimum=200,maximum=599" jsonschema_description:"The status of the response. Default: 200."`
	Body        string   `json:"body,omitempty" jsonschema_description:"The body of the response. $HOSTNAME, $POD_NAMESPACE and $POD_IP stand for the pod's name, namespace and address."`
	ContentType string   `json:"contentType,omitempty" jsonschema_description:"The type of the body. Default: application/json if it is JSON, otherwise text/plain."`
	Takes       Duration `json:"takes,omitempty" jsonschema_description:"How long the container takes to respond. Default: 0s."`

	Line int `json:"-"`
}
