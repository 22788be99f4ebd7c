// Package values reads fields of any kind of object by their paths, compares them, and puts them into words.
//
// An object is a tree, and a field is the list of the leaves below its path. Paths have no indexes. Words never show free text.
package values
