version: 1
description: metrics that an OpenTelemetry Collector or Tempo derives from spans
ignore:
  - { labels: [span_name], matches: '([A-Z]+ )?/(health[zy]?|ready|readyz|livez|ping|metrics)|grpc\.health\..*' }
calls:
  - where: { span_kind: SPAN_KIND_SERVER }
    counters: ['(traces_span_?metrics_)?calls_total']
    durations: ['traces_span_metrics_duration_(milli)?seconds', traces_spanmetrics_latency, duration_milliseconds]
    failed: [{ labels: [status_code], matches: STATUS_CODE_ERROR }]
    caller: unknown
    callee: { name: [service_name, exported_service, service], namespace: [k8s_namespace_name] }
  # Tempo counts failures in a metric of its own, so only the Collector's are seen.
  - counters: [traces_service_graph_request_total]
    durations: [traces_service_graph_request_client_seconds]
    failed: [{ labels: [failed], matches: 'true' }]
    caller: { name: [client] }
    callee: { name: [server] }
