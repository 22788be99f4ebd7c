package main

import (
	"go/ast"
	"go/parser"
	"go/token"
	"strings"
	"unicode/utf8"
)

const (
	maxColumns = 140
	tabColumns = 4
)

// line is a line that is too wide.
type line struct {
	file            string
	number, columns int
	words           words
}

// words is the text of a line with single spaces. It stays the same when gofmt indents or aligns the line differently.
type words string

func wordsOf(text string) words { return words(strings.Join(strings.Fields(text), " ")) }

func columnsOf(text string) int {
	text = strings.TrimRight(text, " \r\n")
	return utf8.RuneCountInString(text) + (tabColumns-1)*strings.Count(text, "\t")
}

// wideLines returns the lines of a Go file that are too wide without their struct tags.
func wideLines(file string, source []byte) ([]line, error) {
	positions := token.NewFileSet()
	syntax, err := parser.ParseFile(positions, file, source, parser.ParseComments|parser.SkipObjectResolution)
	if err != nil || ast.IsGenerated(syntax) {
		return nil, err
	}
	tagColumns := map[int]int{}
	for node := range ast.Preorder(syntax) {
		if field, ok := node.(*ast.Field); ok && field.Tag != nil {
			tagColumns[positions.Position(field.Tag.Pos()).Line] += columnsOf(field.Tag.Value)
		}
	}
	var wide []line
	for i, text := range strings.Split(string(source), "\n") {
		number := i + 1
		if columns := columnsOf(text) - tagColumns[number]; columns > maxColumns {
			wide = append(wide, line{file: file, number: number, columns: columns, words: wordsOf(text)})
		}
	}
	return wide, nil
}
