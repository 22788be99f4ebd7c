// Package amounts converts the amounts in a scenario file: distributions such as {lognormal: {median: 1s, p99: 5s}}, and
// courses such as {0s: 100Mi, 10m: 2Gi}.
package amounts
