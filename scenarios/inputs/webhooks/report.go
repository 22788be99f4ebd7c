package webhooks

import (
	"fmt"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/apiserver/webhook"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format"
)

// Codes of the notes about webhooks.
const (
	CodeAssumed reports.Code = "webhook-assumed"
	CodeDirect  reports.Code = "webhook-without-pods"
	CodeFailed  reports.Code = "webhook-failed"
	CodeIdle    reports.Code = "webhooks-not-called"
	CodeReal    reports.Code = "webhook-certificate"
)

// Findings returns the conditions that could not be evaluated. The webhook has then failed, which its failure policy may hide.
func (a *Answers) Findings() (all []reports.Finding) {
	for _, e := range a.entries {
		if e.broken != nil {
			all = append(all, reports.Finding{
				Code: reports.CodeWebhookCondition, Subject: e.field, Object: "webhook " + e.Name,
				Message: fmt.Sprintf("%s.when cannot be evaluated for a request: %v; test for optional fields with has()", e.field, e.broken),
			})
		}
	}
	return all
}

// Notes says which answers were assumed, which calls have failed, and which descriptions had no effect.
func (a *Answers) Notes(c *cluster.Cluster) (all []reports.Note) {
	var assumed, direct, answered []string
	for _, use := range c.WebhookUses() {
		if use.Assumed > 0 && use.Kind != webhook.Conversion {
			assumed = append(assumed, use.Name)
		}
		if use.Direct > 0 {
			direct = append(direct, use.Name)
		}
		if use.Real > 0 {
			answered = append(answered, use.Name)
		}
		if use.Failed > 0 {
			all = append(all, failed(&use))
		}
	}
	list := func(kind reports.NoteKind, code reports.Code, text string, names []string) {
		if names = slices.Compact(names); len(names) > 0 {
			all = append(all, reports.Note{Kind: kind, Code: code, Subject: strings.Join(names, ", "), Message: text + format.Abridge(names)})
		}
	}
	list(reports.Assumed, CodeAssumed, "webhooks that spec.cluster.webhooks does not describe are assumed to allow every request unchanged: ", assumed)
	list(reports.Assumed, CodeDirect, "webhooks without simulated pods are assumed to be reachable: ", direct)
	list(reports.Assumed, CodeReal, "the certificate and caBundle are assumed to be right for: ", slices.Clone(answered))
	list(reports.Skipped, CodeIdle, "no request has matched these webhooks since they were configured: ", idle(c))
	var unused, replaced []string
	for _, e := range a.entries {
		if !e.used {
			unused = append(unused, fmt.Sprintf("%s (%s)", e.field, e.Name))
		} else if slices.Contains(answered, e.Name) {
			replaced = append(replaced, fmt.Sprintf("%s (%s)", e.field, e.Name))
		}
	}
	list(reports.Skipped, "description-replaced", "a real controller has answered, so only the delay applies of: ", replaced)
	list(reports.Remark, "description-unused", "described, but not used, since no call got this answer: ", unused)
	return all
}

// idle lists the webhooks that have not been called. An imported cluster has many, which are not under test.
func idle(c *cluster.Cluster) (names []string) {
	uses := c.WebhookUses()
	for _, w := range c.ConfiguredWebhooks() {
		if c.Topology().Existing == nil && !slices.ContainsFunc(uses, func(use cluster.WebhookUse) bool { return use.Name == w.Name }) {
			names = append(names, w.Name)
		}
	}
	slices.Sort(names)
	return names
}

func failed(use *cluster.WebhookUse) reports.Note {
	n := reports.Note{Kind: reports.Remark, Code: CodeFailed, Subject: string(use.Kind) + " " + use.Name}
	effect := "their requests were refused"
	if use.Unchecked > 0 {
		n.Kind, effect = reports.Skipped, "their requests were admitted unchecked"
	}
	n.Message = fmt.Sprintf("%d of %d calls of the %s webhook %s failed, and %s; the first: %v", use.Failed, max(use.Calls, use.Failed), use.Kind, use.Name, effect, use.Failure)
	return n
}
