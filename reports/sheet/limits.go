package sheet

// limits say how much of each part a terminal shows.
type limits struct {
	findings int
	// first is the number of lines for each text of the verdict and the first finding. That finding's own text, which may be a
	// long error, gets lead lines if those are more.
	first, lead int
	// title, facts and lines apply to the other findings: the lines of their text, the number of their facts, and the lines of each.
	title, facts, lines int
	// rows are those of each section, and warning the lines of each warning.
	rows, warning int
	// harmful is the number of rows that show harm, which a section keeps even if it has no room for others.
	harmful int
	// defects is the number of defects of each code, and of the lines about what was not checked.
	defects int
	// spaced puts an empty line between findings.
	spaced bool
}

var whole = limits{unlimited, unlimited, unlimited, unlimited, unlimited, unlimited, unlimited, unlimited, unlimited, unlimited, true}

// roomiest begins with the tightest limits, and raises them in order of importance, as far as the sheet still fits.
func roomiest(fits func(limits) bool) limits {
	l := limits{findings: 5, first: 2, title: 1, lines: 1, warning: 1, defects: 1}
	for _, raise := range []struct {
		limit *int
		to    int
	}{
		{&l.harmful, 1}, {&l.title, 2}, {&l.warning, 2}, {&l.facts, 1}, {&l.first, 3}, {&l.lines, 2}, {&l.harmful, 3},
		{&l.rows, 3}, {&l.warning, 3}, {&l.title, 3}, {&l.facts, 2}, {&l.defects, 3}, {&l.harmful, 6},
		{&l.first, 4}, {&l.lines, 3}, {&l.rows, 6}, {&l.facts, 4}, {&l.warning, 6}, {&l.rows, 12}, {&l.lines, 4}, {&l.title, 4}, {&l.rows, 24},
		{&l.lead, 8}, {&l.lead, 16},
	} {
		before := *raise.limit
		if *raise.limit = raise.to; !fits(l) {
			*raise.limit = before
		}
	}
	l.spaced = true
	l.spaced = fits(l)
	return l
}
