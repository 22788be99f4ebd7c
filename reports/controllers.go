package reports

import "slices"

// Controller sums up all starts of a real controller: a built program, see package cluster/foreign.
type Controller struct {
	// Image is the name under which it is registered.
	Image  string `json:"image"`
	Starts int    `json:"starts"`
	// Requests counts its requests to the API, Writes those that are no reads, and Refused those that got a status of 400 or more.
	Requests int64 `json:"requests"`
	Writes   int64 `json:"writes"`
	Refused  int64 `json:"refused"`
	// RefusedWith are the statuses of the refused requests, in ascending order.
	RefusedWith []int `json:"refusedWith,omitempty"`
	// Lacks are the permissions for lack of which requests were refused.
	Lacks []Permission `json:"missingPermissions,omitempty"`
	// Handles are the custom resources that it has read or written, such as widgets.example.com.
	Handles []string `json:"handles,omitempty"`
	// Exits are the ends of its container that nobody asked for.
	Exits []ControllerExit `json:"exits,omitempty"`
	// Plain is true for a built program that is no controller: it has not tried to list, watch or write objects of the API.
	Plain bool `json:"plain,omitempty"`
	// Assertions are those of Antithesis' SDK that it has evaluated or declared.
	Assertions []Assertion `json:"assertions,omitempty"`
	// Work is zero unless it is a metered program.
	Work Work `json:"work,omitzero"`
}

// Permission is something that a user was not allowed to do.
type Permission struct {
	User  string `json:"user"`
	Verb  string `json:"verb"`
	Group string `json:"group"`
	// Resource is written as in a Role, such as pods or widgets/status.
	Resource string `json:"resource"`
	// Namespace is empty for a request that needs a ClusterRole.
	Namespace string `json:"namespace,omitempty"`
	// Requests is the number of requests that were refused.
	Requests int64 `json:"requests"`
}

// String describes the permission without its user.
func (p Permission) String() string {
	text := p.Verb + " " + p.Resource
	if p.Group != "" {
		text += " of the group " + p.Group
	}
	if p.Namespace == "" {
		return text + " cluster-wide"
	}
	return text + " in the namespace " + p.Namespace
}

// ControllerExit stands for all ends of a controller's container with one exit code. Message is that of the last one.
type ControllerExit struct {
	Code    int    `json:"code"`
	Message string `json:"message,omitempty"`
	Times   int    `json:"times"`
}

// Name returns the image with the word controller or program.
func (c *Controller) Name() string {
	if c.Plain {
		return "program " + c.Image
	}
	return "controller " + c.Image
}

// HasPlain reports whether one of them is no controller.
func HasPlain(all []Controller) bool {
	return slices.ContainsFunc(all, func(c Controller) bool { return c.Plain })
}
