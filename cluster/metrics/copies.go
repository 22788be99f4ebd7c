package metrics

import "slices"

// Copy makes the histograms of a metric record their values in another registry too, under the same name and labels, until stop is
// called. The other registry then has the distribution of a part of the run.
func (r *Registry) Copy(name string, to *Registry) (stop func()) {
	set := func(all []*Registry) {
		r.copiesOf[name] = all
		r.EachOf(name, r.connectCopies)
	}
	set(append(r.copiesOf[name], to))
	return func() { set(slices.DeleteFunc(r.copiesOf[name], func(other *Registry) bool { return other == to })) }
}

// connectCopies gives the histogram of a series its counterparts in the registries that copy the metric.
func (r *Registry) connectCopies(s *Series) {
	if s.Histogram == nil {
		return
	}
	s.Histogram.copies = nil
	for _, to := range r.copiesOf[s.Name] {
		var pairs []string
		for _, l := range s.Labels {
			pairs = append(pairs, l.Name, l.Value)
		}
		s.Histogram.copies = append(s.Histogram.copies, to.Histogram(s.Name, pairs...))
	}
}
