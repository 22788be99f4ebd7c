// Package format defines the scenario file (apiVersion fauxkube.dev/v1alpha1, kind Scenario): its Go types, and how they are
// read, validated and written.
//
//	Decode       reads scenarios strictly: an unknown field, a wrong type or an impossible value is an *Error, which names
//	             file, line and field, and says what is allowed
//	Include      replaces the steps that include a file by the steps of that file
//	ExpandSteps  returns the steps that run, with every repetition (forEach) unrolled
//	Encode       writes a scenario as YAML that decodes to an equal scenario
//	Schema       returns the JSON Schema of the file, for editors
//
// What a step does is an Action. The kinds of actions are defined in package scenarios, which passes them to Decode and Schema.
//
// # IDs
//
// Every step, expectation and measure has an ID: its name, or a hash of its content if it has none. Random draws and the rows
// of reports are keyed by ID. Removing a step therefore changes neither the IDs nor the random draws of the others.
//
// # Included steps
//
// A file of kind Steps has a list of steps, and under values the names that stand in them as $NAME. A step with include must give
// exactly these. Include replaces that step once, when the scenario is loaded, and makes paths relative to the scenario. Encode
// therefore writes the included steps, and hashes, hunts and recordings need not know of the file. Only Step.Written remembers it.
//
// # Time
//
// Step times count from the moment when the API servers answer and the initial nodes are Ready. The report lists the time that
// the cluster took to get there separately.
package format
