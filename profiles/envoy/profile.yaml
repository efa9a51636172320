version: 1
description: Envoy, alone or as Istio's sidecar or gateway
ignore:
  - { labels: [envoy_http_conn_manager_prefix], matches: admin|async-client|stats|agent|eg-(ready|stats)-.*|outbound.* }
requests:
  where: { reporter: destination|waypoint| }
  counters: [istio_requests_total, envoy_http_downstream_rq_xx]
  durations: [istio_request_duration_milliseconds, envoy_http_downstream_rq_time]
  unit: ms
  failed:
    # The code is 0 if the caller gave up before an answer came.
    - { labels: [response_code, envoy_response_code_class], matches: 0|5|5.. }
    # A gRPC call fails with the HTTP status 200. The other codes blame the caller.
    - &grpc { labels: [grpc_response_status], matches: 2|4|12|13|14|15 }
# A sidecar also reports the requests that its pod sends, and a gateway reports only those.
calls:
  - where: { reporter: source }
    counters: [istio_requests_total]
    durations: [istio_request_duration_milliseconds]
    failed: [{ labels: [response_code], matches: 0|5.. }, *grpc]
    # The workload is `unknown` if no endpoint answered.
    callee:
      name: [destination_workload, destination_service_name]
      namespace: [destination_workload_namespace, destination_service_namespace]
limits:
  - resource: connections
    kind: cliff
    programs: [envoy]
    settings: [max_active_downstream_connections, global_downstream_max_connections, overload.global_downstream_max_connections]
