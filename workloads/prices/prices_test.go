package prices

import "testing"

func TestEveryProductHasAPrice(t *testing.T) {
	for product, model := range productNames {
		if _, ok := gpus[model]; !ok {
			t.Errorf("%s is called %s, which has no price", product, model)
		}
	}
}
