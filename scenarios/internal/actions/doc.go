// Package actions groups the packages that act on a running cluster for a step or a trial, or answer its calls.
package actions
