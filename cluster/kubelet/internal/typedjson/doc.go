// Package typedjson treats the Go types of the API as if they were their JSON, without encoding them.
//
//	Generic   gives the maps and lists that decoding an object's JSON would give
//	Parser    parses YAML, once for all texts that differ only in their strings
//	Document  is its result, and patches a copy of an object
//
// A Document reports no errors. It declines a patch that is wrong or unusual, and the caller then uses the libraries. Tests compare each
// part with the libraries on random input.
package typedjson
