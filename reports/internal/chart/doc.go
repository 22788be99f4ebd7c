// Package chart draws the charts of all pages.
//
//	Rows         a row for each name, with a median, an interval and single values on one axis
//	Percentiles  a bar for each name, divided at its percentiles
//	Pairs        an old and a new value for each name
//	Lines        curves with intervals over two axes
//	Boxes        rectangles over two axes
//	Grid         values over two axes, with shades
//	Strip        values over time, as a part of a timeline
//
// A chart has the width of its container. Shapes are SVG with positions in percent, and all text is HTML, so that labels keep their
// size on a telephone, and wrap instead of being cut off. A page that has charts must include Style after the style of package sheet.
package chart
