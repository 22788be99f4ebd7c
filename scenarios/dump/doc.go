// Package dump reads and writes the objects of a real cluster. It knows nothing of the simulation.
package dump
