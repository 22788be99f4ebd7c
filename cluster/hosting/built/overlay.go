package built

import (
	_ "embed"
	"io/fs"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/cluster/hosting"
	"github.com/fauxkube/fauxkube/cluster/hosting/strict"
	"github.com/fauxkube/fauxkube/cluster/hosting/traceback"
	"github.com/fauxkube/fauxkube/cluster/hosting/turns"
)

var (
	//go:embed glue/glue.go.txt
	glueSource string
	//go:embed glue/unix.go.txt
	unixSource string
)

// addedFile is the file that the main package gains.
const addedFile = "zz_fauxkube.go"

// importsKubernetes matches the guest's files that only attached Go tests need. A standard package cannot import a module.
var importsKubernetes = regexp.MustCompile(`(?m)^(import |\t)(\w+ )?"k8s\.io/[^"]+"\s*(//.*)?$`)

// meterFiles are left out of a program without the meter. Even unused code moves its types, whose places decide the order of some maps.
var meterFiles = []string{"turns/work.go", "guest/processbubble.go", "guest/pod/processmeter.go"}

var guestImports = strings.NewReplacer(
	"\t\"github.com/fauxkube/fauxkube/cluster/hosting/", "\t\""+traceback.GuestFolder,
	"import \"github.com/fauxkube/fauxkube/cluster/hosting/", "import \""+traceback.GuestFolder,
	`"golang.org/x/sys/unix"`, `"`+traceback.GuestFolder+`unix"`,
)

// overlayFiles returns the texts of all changed and added files by their paths. main is the folder of the main package.
func overlayFiles(goroot, main string, meter bool) (map[string]string, error) {
	standard, err := strict.ProgramFiles(goroot, turns.Variable)
	if err != nil {
		return nil, err
	}
	if meter {
		if err := strict.AddMeter(goroot, standard); err != nil {
			return nil, err
		}
		standard[traceback.GuestFolder+"glue/meter.go"] = meterSource
	}
	standard[traceback.GuestFolder+"glue/glue.go"], standard[traceback.GuestFolder+"unix/unix.go"] = glueSource, unixSource
	err = fs.WalkDir(hosting.GuestSources, ".", func(name string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() {
			return err
		}
		text, err := hosting.GuestSources.ReadFile(name)
		if !importsKubernetes.Match(text) && (meter || !slices.Contains(meterFiles, name)) {
			standard[traceback.GuestFolder+name] = guestImports.Replace(string(text))
		}
		return err
	})
	files := strict.Below(goroot, standard)
	files[filepath.Join(main, addedFile)] = "package main\n\nimport _ \"" + traceback.GuestFolder + "glue\"\n"
	return files, err
}
