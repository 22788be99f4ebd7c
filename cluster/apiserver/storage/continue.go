package storage

import (
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"path"
	"strings"

	"github.com/fauxkube/fauxkube/cluster/api/stablejson"
)

// continueToken is the position at which a list continues: the key without the list's prefix, and the revision of the
// first page. A negative revision continues at the current revision, which may be inconsistent with earlier pages.
type continueToken struct {
	APIVersion      string `json:"v"`
	ResourceVersion int64  `json:"rv"`
	StartKey        string `json:"start"`
}

const continueVersion = "meta.k8s.io/v1"

// EncodeContinue returns the token for continuing a list of prefix after lastKey.
func EncodeContinue(lastKey, prefix string, revision int64) string {
	return encodeContinueAt(lastKey+"\x00", prefix, revision)
}

func encodeContinueAt(startKey, prefix string, revision int64) string {
	start, ok := strings.CutPrefix(startKey, prefix)
	if !ok {
		panic(fmt.Sprintf("storage: the last key %q of a list is not below its prefix %q", startKey, prefix))
	}
	token, err := json.Marshal(continueToken{APIVersion: continueVersion, ResourceVersion: revision, StartKey: start})
	if err != nil {
		panic("storage: a continue token does not encode: " + err.Error())
	}
	return base64.RawURLEncoding.EncodeToString(token)
}

// DecodeContinue decodes a continue token. It returns an error if the client has modified the token.
func DecodeContinue(token, prefix string) (fromKey string, revision int64, err error) {
	data, err := base64.RawURLEncoding.DecodeString(token)
	if err != nil {
		return "", 0, fmt.Errorf("continue key is not valid: %v", err)
	}
	var t continueToken
	if err := stablejson.Unmarshal(data, &t); err != nil {
		return "", 0, fmt.Errorf("continue key is not valid: %v", err)
	}
	switch {
	case t.APIVersion != continueVersion:
		return "", 0, fmt.Errorf("continue key is not valid: server does not recognize this encoded version %v", t.APIVersion)
	case t.ResourceVersion == 0:
		return "", 0, errors.New("continue key is not valid: incorrect encoded start resourceVersion (version meta.k8s.io/v1)")
	case t.StartKey == "":
		return "", 0, errors.New("continue key is not valid: encoded start key empty (version meta.k8s.io/v1)")
	}
	// The key must be within the list's prefix.
	start := t.StartKey
	if !strings.HasPrefix(start, "/") {
		start = "/" + start
	}
	if path.Clean(start) != start {
		return "", 0, fmt.Errorf("continue key is not valid: %v", t.StartKey)
	}
	return prefix + start[1:], t.ResourceVersion, nil
}
