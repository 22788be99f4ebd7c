package origins

import (
	"github.com/fauxkube/fauxkube/sim"
)

// parts are those of a tracer. Their questions lead to each other, so all must exist before they are connected.
type parts struct {
	conditions conditionQuestions
	steps      stepQuestions
	measures   measureQuestions
	requests   requestQuestions
	losses     lossQuestions
	latency    latencyQuestions
	objects    objectQuestions
	pods       podQuestions
	starts     startQuestions
	workloads  workloadQuestions
	nodes      nodeQuestions
	services   serviceQuestions
	sizes      sizeQuestions
	stalls     stallQuestions
	inputs     inputQuestions
	fields     fieldQuestions
	changes    changeQuestions
	rooms      roomQuestions
	findings   findingQuestions
	teller     teller
	leads      leadFinder
	deeds      deedFinder
}

func newParts(q *inquiry) *parts {
	p := &parts{}
	p.connectFindings(q)
	p.connectRequests(q)
	p.connectObjects(q)
	p.connectSources(q)
	p.connectResults(q)
	return p
}

func (p *parts) connectFindings(q *inquiry) {
	p.conditions = conditionQuestions{
		inquiry: q, changes: &p.changes, fields: &p.fields, inputs: &p.inputs, measures: &p.measures,
		objects: &p.objects, pods: &p.pods, requests: &p.requests, sizes: &p.sizes, stalls: &p.stalls,
		workloads: &p.workloads,
	}
	p.steps = stepQuestions{inquiry: q, inputs: &p.inputs, objects: &p.objects, stalls: &p.stalls}
	p.measures = measureQuestions{inquiry: q, objects: &p.objects}
	p.findings = findingQuestions{inquiry: q, inputs: &p.inputs, objects: &p.objects, teller: &p.teller}
}

func (p *parts) connectRequests(q *inquiry) {
	p.requests = requestQuestions{inquiry: q, latency: &p.latency, losses: &p.losses, services: &p.services}
	p.losses = lossQuestions{
		inquiry: q, changes: &p.changes, inputs: &p.inputs, latency: &p.latency, nodes: &p.nodes,
		objects: &p.objects, pods: &p.pods, services: &p.services,
	}
	p.latency = latencyQuestions{
		inquiry: q, fields: &p.fields, inputs: &p.inputs, losses: &p.losses, nodes: &p.nodes,
		objects: &p.objects, pods: &p.pods,
	}
	p.services = serviceQuestions{
		inquiry: q, changes: &p.changes, fields: &p.fields, inputs: &p.inputs, objects: &p.objects,
		pods: &p.pods, sizes: &p.sizes, stalls: &p.stalls,
	}
}

func (p *parts) connectObjects(q *inquiry) {
	p.objects = objectQuestions{
		inquiry: q, changes: &p.changes, inputs: &p.inputs, nodes: &p.nodes, pods: &p.pods,
		services: &p.services, stalls: &p.stalls, workloads: &p.workloads,
	}
	p.pods = podQuestions{
		inquiry: q, changes: &p.changes, inputs: &p.inputs, nodes: &p.nodes, stalls: &p.stalls,
		starts: &p.starts,
	}
	p.starts = startQuestions{inquiry: q, inputs: &p.inputs, objects: &p.objects, pods: &p.pods, stalls: &p.stalls}
	p.workloads = workloadQuestions{
		inquiry: q, changes: &p.changes, inputs: &p.inputs, objects: &p.objects, pods: &p.pods,
		services: &p.services, stalls: &p.stalls,
	}
	p.nodes = nodeQuestions{inquiry: q, changes: &p.changes, fields: &p.fields, inputs: &p.inputs, stalls: &p.stalls}
	p.sizes = sizeQuestions{inquiry: q, fields: &p.fields, inputs: &p.inputs}
	p.stalls = stallQuestions{inquiry: q, inputs: &p.inputs, pods: &p.pods}
}

func (p *parts) connectSources(q *inquiry) {
	p.inputs = inputQuestions{
		inquiry: q, changes: &p.changes, fields: &p.fields, latency: &p.latency, losses: &p.losses,
		objects: &p.objects, rooms: &p.rooms, services: &p.services, workloads: &p.workloads,
	}
	p.fields = fieldQuestions{inquiry: q, changes: &p.changes}
	p.changes = changeQuestions{
		inquiry: q, inputs: &p.inputs, nodes: &p.nodes, objects: &p.objects, pods: &p.pods,
		workloads: &p.workloads,
	}
	p.rooms = roomQuestions{inquiry: q, fields: &p.fields, largest: map[sim.Time]map[string]occupant{}}
}

func (p *parts) connectResults(q *inquiry) {
	p.teller = teller{inquiry: q, leads: &p.leads}
	p.leads = leadFinder{inquiry: q}
	p.deeds = deedFinder{inquiry: q, changes: &p.changes}
}
