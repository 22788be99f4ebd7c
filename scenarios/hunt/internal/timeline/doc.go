// Package timeline has what the parts of a hunt know about steps: the names of those that a hunt adds, their commands, and spans of time.
package timeline
