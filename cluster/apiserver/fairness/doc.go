// Package fairness implements API Priority and Fairness (KEP-1040) with the default behaviour of Kubernetes v1.37. It
// decides which requests an API server executes now, which ones wait, and which ones it rejects with 429.
//
// A request is first classified. The first matching flow schema, in order of precedence, determines the request's
// priority level and its flow, which is identified by user or namespace. Each level owns a share of the server's seats.
// Within a level, each flow is assigned to a few of the level's queues (shuffle sharding), so that a flow that floods
// its own queues rarely affects others. The queues are served by fair queuing: a virtual clock R measures the
// seat-seconds that each queue receives, and the queue whose first request would finish earliest in R is next.
//
// The number of seats of a request depends on its cost: for a list, the memory that it needs; for a write, the number
// of watchers that it notifies. A write holds these seats for a while after its response. Every ten seconds, levels
// lend each other seats according to recent demand.
//
// The package is a state machine without side effects. The caller passes in the time, and a request's Owner is notified
// when it may execute. Requests need no allocation and no random numbers.
//
// A server begins with Defaults. Once FlowSchemas and PriorityLevelConfigurations are in use, Configured translates them and
// Reconfigure applies them.
//
// Differences from upstream: requests for paths that are no resources are not classified. A level has at most 4096 queues, and
// one whose number of queues changes is replaced by a new level. R never wraps around (64 bits last for 29,000 years of 100 seats).
// The demand statistics round each product, so that they are identical on every processor.
package fairness
