package configs

import (
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/cluster/controller/manager"
	"github.com/fauxkube/fauxkube/cluster/settings"
	"github.com/fauxkube/fauxkube/scenarios/format"
)

// ProgramArguments is Arguments for a real program. Arguments that the model lacks are not refused, but returned for the program to judge.
func (r *Reader) ProgramArguments(
	program string, c settings.Component, given []format.Setting,
) (kept []format.Setting, gates Gates, passed []string, err error) {
	t := tableOf(program, c)
	var own, ofGates []format.Setting
	for _, s := range given {
		switch row, known := t.find(s.Name); {
		case s.Name == "feature-gates":
			ofGates, passed = append(ofGates, s), append(passed, "--"+s.Name+"="+s.Value)
		case s.Name == "controllers":
			simulated, others := splitControllers(s)
			own, passed = append(own, simulated), append(passed, others...)
		case known && namesPlace(s):
			own = append(own, s)
		case known && (row.class == simulated || row.class == alias): // The program's default may differ from the model's.
			own, passed = append(own, s), append(passed, "--"+s.Name+"="+s.Value)
		default:
			passed = append(passed, "--"+s.Name+"="+s.Value)
		}
	}
	kept, _, err = r.Arguments(program, c, own)
	_, gates, _ = (&Reader{Minor: r.Minor}).gates(ofGates) // The API needs the simulated ones, and the program checks them all.
	return kept, gates, passed, err
}

// namesPlace reports whether an argument names a file or a server, which the program does not have here.
func namesPlace(s format.Setting) bool {
	ends := func(suffix string) bool { return strings.HasSuffix(s.Name, suffix) }
	return strings.HasPrefix(s.Value, "/") || s.Name == "master" || slices.ContainsFunc([]string{"-file", "-dir", "config"}, ends)
}

// splitControllers moves the controllers without a model out of the value of --controllers, into arguments of their own. Short names
// stay, because the checks must know which of the simulated controllers run.
func splitControllers(s format.Setting) (simulated format.Setting, others []string) {
	names := slices.DeleteFunc(elements(s.Value), func(element string) bool {
		name := strings.TrimPrefix(element, "-")
		hasModel := slices.ContainsFunc(manager.Table(), func(r manager.Row) bool { return r.Name == name })
		if hasModel || !strings.HasSuffix(name, "-controller") {
			return false
		}
		others = append(others, "--controllers="+element)
		return true
	})
	s.Value = strings.Join(names, ",")
	return s, others
}
