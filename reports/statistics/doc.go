// Package statistics provides functions for small samples of paired measurements with one value per seed.
//
//	Median, Mean, Deviation   describe a sample
//	Percentile                by the nearest rank
//	MedianInterval            the confidence interval of the median, from ranks
//	Interval                  the same, interpolated between ranks
//	RankSum                   the Mann-Whitney test, for samples that are not paired
//	SignedRank                Wilcoxon's signed-rank test, exact for up to 100 pairs
//	ChanceBeyond              whether it is chance that some values exceed all others
//	ChanceOfHeads             whether it is chance that more pairs are worse than better
//	StepDown                  which of many paired samples differ, by Friedman's test
//	Holm                      corrects p-values for multiple comparisons
//
// Moments and distributions come from gonum. It has no rank tests, and no median that averages the two middle values.
// The results depend neither on global random numbers nor on the order of the sample.
package statistics
