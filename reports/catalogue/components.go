package catalogue

const apiLabels = "apiserver group resource scope subresource verb"

// ofComponents are the metrics of Kubernetes' components, under their own names.
var ofComponents = []Metric{
	counter("apiserver_admission_match_condition_evaluation_errors_total", "requests for which a webhook's match conditions had an error").
		by("apiserver kind name operation type"),
	counter("apiserver_admission_match_condition_exclusions_total", "requests that match conditions kept from a webhook").
		by("apiserver kind name operation type").better(Neither),
	latency("apiserver_admission_webhook_admission_duration_seconds", "latency of admission webhooks").
		by("apiserver name operation rejected type"),
	counter("apiserver_admission_webhook_fail_open_count", "failed calls of admission webhooks that were ignored").
		by("apiserver name type"),
	counter("apiserver_admission_webhook_rejection_count", "requests refused because of an admission webhook").
		by("apiserver error_type name operation rejection_code type"),
	counter("apiserver_admission_webhook_request_total", "calls of admission webhooks").by("apiserver code name operation rejected type"),
	count("apiserver_current_inflight_requests", "API requests in progress", "").by("apiserver request_kind"),
	counter("apiserver_flowcontrol_rejected_requests_total", "requests refused by priority and fairness").
		by("apiserver flow_schema priority_level reason"),
	count("apiserver_longrunning_requests", "open watches", "").by("apiserver group resource verb"),
	latency("apiserver_request_duration_seconds", "duration of API requests").by(apiLabels),
	latency("apiserver_request_sli_duration_seconds", "latency of API calls").by(apiLabels).
		means("without the wait for priority and fairness and for webhooks"),
	counter("apiserver_request_total", "answered API requests").by(apiLabels + " client code"),
	counter("apiserver_terminated_watchers_total", "watches ended because the client was too slow").by("apiserver"),
	counter("apiserver_watch_cache_consistent_read_total", "consistent reads from the watch cache").by("apiserver fallback"),
	counter("apiserver_watch_cache_initializations_total", "times that a watch cache was filled").by("apiserver"),
	latency("apiserver_watch_list_duration_seconds", "time to send the initial objects of a watch").by("apiserver group resource scope"),

	counter("etcd_debugging_mvcc_watcher_total", "watches on etcd").by("member"),
	latency("etcd_disk_backend_commit_duration_seconds", "latency of commits to etcd's database file").by("member"),
	latency("etcd_disk_wal_fsync_duration_seconds", "latency of fsyncs of etcd's log").by("member"),
	amount("etcd_mvcc_db_total_size_in_bytes", "size of etcd's database file", "bytes", 0).by("member"),
	amount("etcd_mvcc_db_total_size_in_use_in_bytes", "used part of etcd's database file", "bytes", 0).by("member"),
	count("etcd_server_has_leader", "members of etcd that know a leader", "").by("member").better(Higher),
	count("etcd_server_is_leader", "members of etcd that lead", "").by("member").better(Neither),
	counter("etcd_server_leader_changes_seen_total", "changes of etcd's leader").by("member"),
	counter("etcd_server_proposals_applied_total", "applied entries of etcd's log").by("member"),
	counter("etcd_server_proposals_committed_total", "committed entries of etcd's log").by("member"),
	counter("etcd_server_proposals_failed_total", "failed proposals of etcd").by("member"),
	count("etcd_server_proposals_pending", "proposals of etcd in progress", "").by("member"),
	amount("etcd_server_quota_backend_bytes", "largest size that etcd's database file may have", "bytes", 0).by("member").better(Neither),

	latency("kubelet_pod_start_duration_seconds", "start-up time in the kubelet").
		means("time from when the kubelet first sees a pod until it runs"),
	latency("kubelet_pod_status_sync_duration_seconds", "time to write a pod's status to the API"),
	counter("kubelet_started_containers_errors_total", "containers that could not be started"),
	counter("kubelet_started_containers_total", "containers started"),
	counter("coredns_dns_requests_total", "accepted DNS queries").by("job").means("the job is coredns or node-local-dns"),
	counter("coredns_dns_responses_total", "DNS responses").by("job rcode").better(Neither),
	counter("coredns_cache_hits_total", "DNS queries that were answered from a cache").by("job").better(Higher),
	counter("coredns_dropped_requests_total", "DNS queries that an overloaded server dropped").by("job").
		means("real CoreDNS cannot count them"),
	counter(IngressRequests, "responses of the ingress controller").by("namespace service status").better(Neither),
	latency("kubeproxy_network_programming_duration_seconds", "network programming time").
		means("time from the change of an endpoint until a node's rules have it"),
	latency("kubeproxy_sync_proxy_rules_duration_seconds", "time to write a node's rules"),

	count("leader_election_master_status", "processes that lead", "").by("instance name").better(Neither),
	latency("rest_client_rate_limiter_duration_seconds", "wait for a client's rate limit").by("host instance verb"),
	latency("rest_client_request_duration_seconds", "latency of requests for clients").by("host instance verb"),
	counter("rest_client_request_retries_total", "requests that clients retried").by("code host instance verb"),
	counter("rest_client_requests_total", "requests that clients sent").by("code host instance method"),

	counter("scheduler_batch_attempts_total", "attempts to reuse the previous pod's scores for a similar pod").
		by("instance profile result").better(Neither),
	counter("scheduler_batch_cache_flushed_total", "times that the scores kept for similar pods were discarded").
		by("instance profile reason"),
	count("scheduler_cache_size", "nodes, pods and assumed pods that the scheduler knows", "").by("instance type").better(Neither),
	latency("scheduler_framework_extension_point_duration_seconds", "time in the plugins of an extension point").
		by("extension_point instance profile status"),
	count("scheduler_pending_pods", "pods that wait to be scheduled", "").by("instance queue"),
	counter("scheduler_pod_scheduled_after_flush_total", "pods that were scheduled only by the periodic retry after 5 minutes").
		by("instance"),
	histogram("scheduler_pod_scheduling_attempts", "attempts until a pod was scheduled").by("instance"),
	latency("scheduler_pod_scheduling_sli_duration_seconds", "time from the first scheduling attempt").by("attempts instance").
		means("time from a pod's first attempt until it is scheduled"),
	counter("scheduler_preemption_attempts_total", "attempts to preempt pods").by("instance"),
	histogram("scheduler_preemption_victims", "pods preempted at a time").by("instance"),
	counter("scheduler_queue_incoming_pods_total", "pods added to the scheduler's queues").by("event instance queue"),
	counter("scheduler_schedule_attempts_total", "attempts to schedule a pod").by("instance profile result"),
	latency("scheduler_scheduling_algorithm_duration_seconds", "time to choose a node").by("instance"),
	latency(SchedulingAttempt, "duration of a scheduling attempt").by("instance profile result").
		means("how long an attempt took, with binding"),
	count("scheduler_unschedulable_pods", "pods that a plugin keeps from being scheduled", "").by("instance plugin profile"),
}

// IngressRequests counts the responses of the ingress controller.
const IngressRequests = "nginx_ingress_controller_requests"
