// Package settings applies settings to the components of the simulation, and lists those components.
//
// Apply sets what a component has, checked as upstream checks it, and refuses everything else by name. Scenarios accept more:
// they first set aside, with a note, the settings that cannot change a simulation.
package settings
