package stages

import (
	"errors"
	text "text/template"
	"time"

	"github.com/fauxkube/fauxkube/cluster/api/templates"
)

// randomEnv is an Env with random numbers.
type randomEnv interface {
	// draw returns a number from 0 to n-1.
	draw(n int) int
}

// sprigFunctions returns the functions of sprig v3, all of which KWOK offers. A panic in one of them is an error of the template.
func sprigFunctions(env Env) text.FuncMap {
	return templates.Sprig(templates.Env{
		Now: func() time.Time { return env.Now() },
		Draw: func(n int) int {
			r, ok := env.(randomEnv)
			if !ok {
				panic(errors.New("the environment has no random numbers"))
			}
			return r.draw(n)
		},
	})
}
