package keda

import (
	"cmp"
	"errors"
	"fmt"
	"net/url"
	"path"
	"slices"
	"strings"
)

// scaler says where a type of trigger has its numbers, and how it names its metric (pkg/scalers).
type scaler struct {
	// target is the key of the value that one replica handles, and usual its default. Without a default, the key is required.
	target, usual string
	// activation is the key of the value above which the trigger is active.
	activation string
	// whole says that the target must be an integer.
	whole bool
	name  string
}

// scalerOf returns false for a type that is not simulated.
func scalerOf(kind string, m metadata) (s scaler, ok bool) {
	if s, ok = queueScaler(kind, m); ok {
		return s, true
	}
	return queryScaler(kind, m)
}

// checkMetadata finds the combinations of keys that make a trigger's target unclear, and that KEDA refuses.
func checkMetadata(kind string, m metadata) error {
	modes := []string{"QueueLength", "MessageRate", "DeliverGetRate", "PublishedToDeliveredRatio", "ExpectedQueueConsumptionTime"}
	switch {
	case kind == "gcp-pubsub" && m["subscriptionSize"] != "":
		return errors.New("metadata.subscriptionSize: KEDA v2.20 has removed it: use mode and value")
	case kind != "rabbitmq" || m["mode"] == "" && m["value"] == "":
	case m["queueLength"] != "":
		return errors.New("metadata.queueLength: cannot be used with mode and value")
	case !slices.Contains(modes, m["mode"]):
		return fmt.Errorf("metadata.mode: want one of %s", strings.Join(modes, ", "))
	}
	return nil
}

// queueScaler knows the triggers that measure a queue or a stream.
func queueScaler(kind string, m metadata) (scaler, bool) {
	count := func(target, usual, name string) (scaler, bool) {
		return scaler{target: target, usual: usual, activation: "activation" + strings.ToUpper(target[:1]) + target[1:], whole: true, name: name}, true
	}
	switch kind {
	case "activemq":
		return count("targetQueueSize", "10", "activemq-"+m["destinationName"])
	case "apache-kafka", "kafka":
		return count("lagThreshold", "10", "kafka-"+cmp.Or(m["topic"], m["consumerGroup"]+"-topics"))
	case "aws-dynamodb-streams":
		return count("shardCount", "2", "aws-dynamodb-streams-"+m["tableName"])
	case "aws-kinesis-stream":
		return count("shardCount", "2", "aws-kinesis-"+m["streamName"])
	case "aws-sqs-queue":
		return count("queueLength", "5", "aws-sqs-"+strings.TrimPrefix(path.Base(m["queueURL"]), "."))
	case "azure-blob":
		return count("blobCount", "5", "azure-blob-"+m["blobContainerName"])
	case "azure-eventhub":
		return count("unprocessedEventThreshold", "64", "azure-eventhub-"+cmp.Or(m["consumerGroup"], "$Default"))
	case "azure-queue":
		return count("queueLength", "5", "azure-queue-"+m["queueName"])
	case "azure-servicebus":
		return count("messageCount", "5", "azure-servicebus-"+cmp.Or(m["queueName"], m["topicName"]))
	case "gcp-pubsub":
		return scaler{target: "value", usual: "10", activation: "activationValue", name: "gcp-ps-" + cmp.Or(m["subscriptionName"], m["topicName"])}, true
	case "ibmmq":
		first, _, _ := strings.Cut(cmp.Or(m["queueName"], m["queueNames"]), ",")
		return count("queueDepth", "20", "ibmmq-"+first)
	case "nats-jetstream":
		return count("lagThreshold", "10", "nats-jetstream-"+m["stream"])
	case "pulsar":
		return count("msgBacklogThreshold", "10", "pulsar-"+m["topic"]+"-"+m["subscription"])
	case "rabbitmq":
		s := scaler{target: "value", activation: "activationValue", name: "rabbitmq-" + url.QueryEscape(m["queueName"])}
		if m["mode"] == "" && m["value"] == "" {
			s.target, s.usual = "queueLength", "20"
		}
		return s, true
	case "redis", "redis-cluster", "redis-sentinel":
		return count("listLength", "5", "redis-"+m["listName"])
	case "redis-streams", "redis-cluster-streams", "redis-sentinel-streams":
		s := scaler{target: "streamLength", usual: "5", activation: "activationLagCount", whole: true, name: "redis-streams-" + m["stream"]}
		if m["consumerGroup"] != "" {
			if s.target = "pendingEntriesCount"; cmp.Or(m["lagCount"], "0") != "0" {
				s.target = "lagCount"
			}
		}
		return s, true
	}
	return scaler{}, false
}

// queryScaler knows the triggers that ask a database or a monitoring system for a number.
func queryScaler(kind string, m metadata) (scaler, bool) {
	number := func(target, usual, name string) (scaler, bool) {
		return scaler{target: target, usual: usual, activation: "activation" + strings.ToUpper(target[:1]) + target[1:], name: name}, true
	}
	switch kind {
	case "aws-cloudwatch":
		return number("targetMetricValue", "", kind)
	case "aws-dynamodb":
		return number("targetValue", "", "aws-dynamodb-"+m["tableName"])
	case "azure-log-analytics":
		return number("threshold", "", "azure-log-analytics-"+m["workspaceId"])
	case "azure-monitor":
		return number("targetValue", "", "azure-monitor-"+m["metricName"])
	case "datadog":
		metric, _, _ := strings.Cut(m["query"], "{")
		s := scaler{target: "queryValue", activation: "activationQueryValue", name: "datadog-" + metric}
		if m["targetValue"] != "" {
			s.target = "targetValue"
		}
		return s, m["useClusterAgentProxy"] != "true"
	case "elasticsearch":
		return number("targetValue", "", "elasticsearch-"+cmp.Or(m["searchTemplateName"], "query"))
	case "gcp-stackdriver":
		return number("targetValue", "5", "gcp-stackdriver-"+m["projectId"])
	case "graphite":
		return number("threshold", "100", kind)
	case "loki", "new-relic", "prometheus":
		return number("threshold", "", kind)
	case "metrics-api":
		return number("targetValue", "", "metric-api-"+m["valueLocation"])
	case "mongodb":
		return number("queryValue", "", "mongodb-"+m["collection"])
	case "mssql":
		return number("targetValue", "", kind)
	case "mysql":
		return number("queryValue", "", "mysql-"+m["dbName"])
	case "postgresql":
		return number("targetQueryValue", "", kind)
	}
	return scaler{}, false
}
