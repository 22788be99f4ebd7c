package format

// Application describes how the program in some containers handles requests.
type Application struct {
	Image     string `json:"image,omitempty" jsonschema_description:"the containers' image; without a tag, or with :*, it means every tag"`
	Pods      string `json:"pods,omitempty" jsonschema_description:"label selector of the pods, in place of image or in addition to it"`
	Namespace string `json:"namespace,omitempty" jsonschema_description:"of the pods; all unless given"`
	Container string `json:"container,omitempty" jsonschema_description:"its name; those with the image, or else the first, unless given"`

	CPUTime     *Amounts `json:"cpuTime,omitempty" jsonschema_description:"CPU time of a request, such as 5ms or a distribution; limits throttle it, and autoscalers see it"`
	ServiceTime *Amounts `json:"serviceTime,omitempty" jsonschema_description:"how long a request keeps its worker apart from CPU time and calls"`
	Concurrency int      `json:"concurrency,omitempty" jsonschema:"minimum=1,maximum=10000" jsonschema_description:"workers of each container; 200 unless given"`
	Queue       *int     `json:"queue,omitempty" jsonschema:"minimum=0,maximum=1000000" jsonschema_description:"requests that can wait for a worker, beyond which they get 503; 4096 unless given"`
	Memory      Quantity `json:"memory,omitempty" jsonschema_description:"what each request needs until it is answered"`
	Leak        Quantity `json:"leak,omitempty" jsonschema_description:"memory that each request leaves behind"`
	ErrorRate   float64  `json:"errorRate,omitempty" jsonschema:"minimum=0,maximum=1" jsonschema_description:"the part of requests that get 500"`

	Files map[string][]string `json:"files,omitempty" jsonschema_description:"what each request does to files, for IOChaos, as in {/data/log: [write, fsync]}"`
	Calls []Call              `json:"calls,omitempty" jsonschema_description:"requests that it sends for each of its own, one after the other"`

	ReadyAfter    Duration `json:"readyAfter,omitempty" jsonschema_description:"connections and probes are refused until so long after the container's start"`
	OnSigterm     string   `json:"onSigterm,omitempty" jsonschema:"enum=drain,enum=exit,enum=ignore" jsonschema_description:"drain, unless given: stops listening, finishes its requests and exits; exit: resets them; ignore: serves until SIGKILL"`
	ShutdownDelay Duration `json:"shutdownDelay,omitempty" jsonschema_description:"how long it goes on serving after SIGTERM"`

	Line int `json:"-"`
}

// Call is a request that an application sends.
type Call struct {
	URL         string    `json:"url" jsonschema_description:"such as http://cart.shop:80/"`
	Timeout     Duration  `json:"timeout,omitempty" jsonschema_description:"of each attempt, with looking up the name; 5s unless given"`
	Retries     int       `json:"retries,omitempty" jsonschema:"minimum=0,maximum=10" jsonschema_description:"how often a failed call is repeated"`
	Backoff     Duration  `json:"backoff,omitempty" jsonschema_description:"the wait before a retry is random up to this, which doubles each time; none unless given"`
	KeepAlive   *Duration `json:"keepAlive,omitempty" jsonschema_description:"how long a connection is reused; 1m unless given; with 0s, each call looks up the name and connects"`
	Probability float64   `json:"probability,omitempty" jsonschema:"minimum=0.000001,maximum=1" jsonschema_description:"that a request makes the call; 1 unless given"`
	Optional    bool      `json:"optional,omitempty" jsonschema_description:"the request succeeds even if the call fails"`

	Line int `json:"-"`
}
