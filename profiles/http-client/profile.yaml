version: 1
description: HTTP and gRPC clients with OpenTelemetry or Micrometer
generic: true
calls:
  - counters: ['(http|rpc)_client_(requests|(request_|call_)?duration)_(milli)?seconds_count']
    durations: ['(http|rpc)_client_(requests|(request_|call_)?duration)_(milli)?seconds']
    failed:
      - { labels: [status, http_status_code, http_response_status_code], matches: 5..|IO_ERROR|CLIENT_ERROR }
      # An exception's name if no response came, and otherwise the status.
      - { labels: [error_type], matches: '[^0-9].*' }
      - { labels: [rpc_grpc_status_code], matches: 2|4|12|13|14|15 }
    callee: { name: [server_address, net_peer_name, client_name, clientName] }
