version: 1
description: gRPC servers with go-grpc-prometheus, its ports, Micrometer or OpenTelemetry
generic: true
ignore:
  - { labels: [grpc_service, grpc_method, rpc_service, rpc_method, service, exported_service], matches: 'grpc\.(health|reflection)\..*' }
requests:
  protocol: grpc
  counters:
    - (.+_)?grpc_server_handled_total
    - (.+_)?g?rpc_server(_call|_processing)?_duration_(seconds|milliseconds)_count
  durations:
    - (.+_)?(grpc_server_handling|g?rpc_server(_call|_processing)?_duration)_(seconds|milliseconds)
  # The other codes blame the caller.
  failed:
    - labels: [grpc_code, grpc_status, code, statusCode, rpc_response_status_code]
      matches: Unknown|DeadlineExceeded|Unimplemented|Internal|Unavailable|DataLoss|UNKNOWN|DEADLINE_EXCEEDED|UNIMPLEMENTED|INTERNAL|UNAVAILABLE|DATA_LOSS
    - { labels: [rpc_grpc_status_code], matches: 2|4|12|13|14|15 }
  # Beyla and OpenTelemetry's eBPF agent report on every service of a node.
  service:
    name: [k8s_owner_name, k8s_deployment_name, k8s_statefulset_name, k8s_daemonset_name, service_name]
    namespace: [k8s_namespace_name, service_namespace]
