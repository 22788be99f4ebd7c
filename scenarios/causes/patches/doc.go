// Package patches has the changes that drills and experiments try, as values.
//
// Constructors such as Spread and Sleep take an object as an API server stores it, and return valid candidates, the smallest first. They
// return none if the change does not apply or changes nothing, or if an owner or an add-on manager would undo it. Apply returns a scenario
// with patches in place. Adapt and Write save the same documents as a kustomize component.
//
// The documents are strategic merge patches. JSON patches would depend on which defaults a manifest spells out. kustomize and the API server
// merge some lists differently, so a patch names every item of a list that it touches, in order.
package patches
