// Package configs reads the configuration files of Kubernetes v1.37, kubeadm (v1beta3 and v1beta4) and kind v0.32, and the arguments
// of Kubernetes' components.
//
// A Reader splits a file into documents, and a document into settings. Each setting has a class:
//
//	simulated  it takes effect; these are the flags of the component's settings.Component, and a few that this package translates
//	ignored    it cannot change a simulation, and a note lists it
//	assumed    the simulation has something equivalent in its place, and a note says what
//	refused    it could change a simulation, and is not simulated
//
// The folder tables has the classes, in one file for each kind of document and each program. A line is
//
//	CLASS NAME[=VALUE|VALUE...]... [: EXPLANATION]
//
// NAME.* stands for everything below NAME. An assumed or refused setting counts as ignored if it is empty, or if its value is
// one of those listed; so does a list that has only such values. A line "alias NAME=OTHER" gives another name of a setting.
//
// Tests compare the tables with upstream's types: those of kubeadm, the feature gates and the kubelet's arguments in cluster/oracle/configs,
// and the others here.
package configs
