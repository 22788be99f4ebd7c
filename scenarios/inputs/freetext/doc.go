// Package freetext hides the texts of objects in which passwords may be, such as variables, arguments and annotations. Hash does that for
// fauxkube import, and the functions of mask.go for what reports quote.
//
// Both walk the JSON of an object together with its Go type, if there is one, and replace every string that no allow-list names:
// kept.txt has the fields of built-in kinds, annotations.go the annotations, and rules.go the settings of Karpenter. If the simulation
// begins to read another text of a dump, add it there. testdata/survivors.txt of the importer shows the result for every field.
// isValue and isStandardAnnotation choose between the two sorts of hashes that package dump describes.
//
// A report has Mask in place of a hash. It must be the same in every run, so a hash could have no secret key. It also shows a few more
// texts, which a reader needs to find a cause; see isShown. Texts that count for a run's outcome are hidden afterwards; see Quotes.
//
// Anonymizing replaces each word of a name by itself, wherever it occurs. Names that were equal, or that began with another name, still
// are or do, so no list of the fields that refer to other objects is needed. Only the words in words.txt, short words and short
// numbers stay.
package freetext
