// Package testkit groups the packages that support tests, and the tests that run real controllers.
package testkit
