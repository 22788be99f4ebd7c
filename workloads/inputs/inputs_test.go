package inputs

import (
	"bytes"
	"errors"
	"io/fs"
	"reflect"
	"testing"
)

func answer(text string) func() ([]byte, error) {
	return func() ([]byte, error) { return []byte(text), nil }
}

func missing() ([]byte, error) { return nil, fs.ErrNotExist }

func TestWhatWasRecordedIsReplayedAndNothingElse(t *testing.T) {
	file, values, gone := Key{Kind: Text, Name: "a.yaml"}, Key{Kind: Text, Name: "values.yaml"}, Key{Kind: Disk, Name: "gone"}
	chart := Key{Kind: Chart, Name: "shop"}
	set := Set{}
	Record(set)
	_, _ = Read(gone, missing)
	_, errFile := Read(file, answer("a"))
	_, errChart := Derive(chart, func() (string, error) {
		_, _ = Read(file, answer("a"))
		data, err := Read(values, answer("password"))
		return "rendered " + string(data[:1]), err
	})
	Record(nil)
	want := Set{file: []byte("a"), chart: []byte(`"rendered p"`)}
	if err := errors.Join(errFile, errChart); err != nil || !reflect.DeepEqual(set, want) {
		t.Fatalf("recorded %q, %v; want %q", set, err, want)
	}
	Replay(set)
	if data, err := Read(file, missing); string(data) != "a" || err != nil {
		t.Errorf("the file: %q, %v", data, err)
	}
	if text, err := Derive(chart, func() (string, error) { return "again", nil }); text != "rendered p" || err != nil {
		t.Errorf("the chart: %q, %v", text, err)
	}
	if _, err := Read(Key{Kind: Named, Name: file.Name}, missing); err == nil {
		t.Error("a scenario gets a file that only the command line has named")
	}
	Replay(nil)
	if _, err := Read(file, missing); err == nil {
		t.Error("the set is still replayed")
	}
}

func TestBundlesAreRepeatableAndChecked(t *testing.T) {
	b := Bundle{[]string{"test", "a"}, []string{"--timeout=1h"}, Set{{Text, "", "a"}: []byte("same"), {Named, "b", "c"}: []byte("same"), {Disk, "", "d"}: {0, 255}, {Stdin, "", ""}: {}}}
	data, err := b.Encode()
	if err != nil {
		t.Fatal(err)
	}
	for range 10 {
		if again, _ := b.Encode(); !bytes.Equal(again, data) {
			t.Fatal("two encodings differ")
		}
	}
	if got, err := Decode(data); err != nil || !reflect.DeepEqual(got, b) {
		t.Errorf("got %q, %v; want %q", got, err, b)
	}
	for n := range data {
		if _, err := Decode(data[:n]); err == nil {
			t.Errorf("%d of %d bytes are accepted", n, len(data))
		}
	}
}
