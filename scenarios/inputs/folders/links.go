package folders

import (
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
)

const linkSuffix = "/./@"

// Linked returns the symbolic link whose target a path asks for, if it does.
func Linked(path string) (link string, ok bool) { return strings.CutSuffix(path, linkSuffix) }

type linkAnswer struct {
	Target string `json:"symbolicLinkTo"`
}

// LinkAnswer encodes the results of os.Readlink.
func LinkAnswer(target string, err error) ([]byte, error) {
	if err != nil {
		return nil, err
	}
	return json.Marshal(linkAnswer{target})
}

// Target returns what a symbolic link points to, and whether the path is one.
func Target(read Read, path string) (target string, isLink bool) {
	var answer linkAnswer
	data, err := read(path + linkSuffix)
	if err != nil || json.Unmarshal(data, &answer) != nil {
		return "", false
	}
	return answer.Target, answer.Target != ""
}

// relativeTarget is os.Readlink, but the target of a relative path is relative too, so that the two can be compared.
func relativeTarget(link string) (string, error) {
	target, err := os.Readlink(link)
	if err != nil || !filepath.IsAbs(target) || filepath.IsAbs(link) {
		return target, err
	}
	current, err := os.Getwd()
	if err == nil {
		current, err = filepath.EvalSymlinks(current)
	}
	if err != nil {
		return "", err
	}
	if resolved, err := filepath.EvalSymlinks(target); err == nil {
		target = resolved
	}
	return filepath.Rel(filepath.Join(current, filepath.Dir(link)), target)
}
